package dev.quoin.kv.bench.engines;

import static java.util.function.Predicate.not;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.engines.Job.Stage;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.Turns;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Mix;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.StoreRun;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.spi.internal.MachineMemory;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the storage engine benchmark. In each round, every contender gets new processes, of which
 * only one runs at a time. They take short turns at the workloads that only read.
 */
final class EngineComparison {
  /** The most disk space that a contender may use at one time, as a multiple of the data size. */
  private static final int DISK_FACTOR = 8;

  /** Below this size, data fits in the write buffers and preallocated files of an engine. */
  private static final long SMALL_BYTES = 64 << 20;

  /** The workload that runs only on request, because it takes nearly all memory. */
  static final String COLD = "cold";

  /** For that workload, the ratio of the data to the free memory. */
  private static final int COLD_FACTOR = 3;

  /** Less data would leave too little memory for the system and the stores. */
  static final long MIN_COLD_BYTES = COLD_FACTOR * (1L << 30);

  private static final long MIN_COLD_HEAP_MIB = 512;
  private static final long JVM_MIB = 200;

  private static final String BUSY =
      "Other programs were using the CPU, so the results may be distorted.";

  /** The space that a loaded store may take on the disk and in caches, relative to its data. */
  private static final int LOADED_FACTOR = 3;

  /** A range from fewer rounds is too wide to decide much. */
  private static final int USEFUL_ROUNDS = 3;

  /** A workload is split into this many turns, unless they would be too short or too long. */
  private static final int TURNS = 40;

  private static final double MIN_TURN_SECONDS = 0.015;
  private static final double MAX_TURN_SECONDS = 0.25;

  /** The jobs in which all contenders run the same workloads. */
  private static final class Part {
    /** The jobs, in groups whose processes exist at the same time. */
    final List<List<Job>> heats;

    int rounds;
    double lastSeconds;

    Part(List<List<Job>> heats) {
      this.heats = heats;
    }
  }

  private final EnginesCommand options;
  private final Contenders contenders;
  private final List<ContenderKind> chosen;
  private final List<RunPlan> plans;
  private final List<Mix> mixes;
  private final List<Job.Source> sources;
  private final Path directory;
  private final Rounds rounds = new Rounds(_ -> {});
  private final Rounds timeline = new Rounds(_ -> {});
  private final Set<String> warnings = new LinkedHashSet<>();

  /**
   * Creates a comparison.
   *
   * @param plans one plan for each durability
   */
  EngineComparison(
      EnginesCommand options,
      Contenders contenders,
      List<ContenderKind> chosen,
      List<RunPlan> plans,
      List<Mix> mixes,
      List<Job.Source> sources,
      Path directory) {
    this.options = options;
    this.contenders = contenders;
    this.chosen = chosen;
    this.plans = plans;
    this.mixes = mixes;
    this.sources = sources;
    this.directory = directory;
  }

  /** Measures every contender on every source, and returns the report. */
  EngineReport run(Consumer<String> lines) throws IOException, InterruptedException {
    for (Job.Source source : sources) {
      checkSpace(source);
      if (plans.getFirst().has(Row.COLD_GET) && source.bytes() < MIN_COLD_BYTES) {
        throw options.tooLittleForCold(source);
      }
    }
    if (sources.stream().anyMatch(source -> source.bytes() < SMALL_BYTES)) {
      warnings.add(
          "The data is small: disk, memory and recovery are mostly fixed costs, and a larger store may have other winners.");
    }
    List<Part> parts = parts();
    Progress progress =
        new Progress(
            Terminal.ofProcess(),
            lines,
            Platform.system().clock(),
            parts.stream().flatMap(part -> part.heats.stream()).flatMap(List::stream).toList(),
            options.repeats,
            options.limitSeconds());
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ = timer.scheduleWithFixedDelay(progress::tick, 1, 1, TimeUnit.SECONDS);
      // If time is short, ranges for the first parts tell more than a second round of each.
      for (int most : new int[] {1, Math.min(USEFUL_ROUNDS, options.repeats), options.repeats}) {
        for (Part part : parts) {
          runRounds(part, most, progress);
        }
      }
    } finally {
      progress.end();
    }
    if (parts.stream().anyMatch(part -> part.rounds < Math.min(USEFUL_ROUNDS, options.repeats))) {
      warnings.add(
          "Some workloads had time for only one round, which has no winner, or for two, which have wide ranges. --repeats 3 lifts the time limit.");
    }
    return new EngineReport(
        header(parts.stream().mapToInt(part -> part.rounds).summaryStatistics()),
        rounds,
        timeline.all(),
        chosen,
        sources.stream().map(Job.Source::sizes).toList(),
        plans.stream().map(RunPlan::durability).toList(),
        contenders.direct(),
        options.hasOwnWorkload(),
        List.copyOf(warnings));
  }

  /** Runs the first round of a part, and further ones that would end within the time limit. */
  private void runRounds(Part part, int most, Progress progress)
      throws IOException, InterruptedException {
    while (part.rounds < most
        && (part.rounds == 0
            || progress.elapsedSeconds() + part.lastSeconds < options.limitSeconds())) {
      double start = progress.elapsedSeconds();
      if (Machine.isBusy() && warnings.add(BUSY)) {
        progress.warn(BUSY);
      }
      part.rounds++;
      for (List<Job> heat : part.heats) {
        run(part.rounds, heat, progress);
      }
      part.lastSeconds = progress.elapsedSeconds() - start;
    }
  }

  private List<Part> parts() throws IOException {
    List<Part> parts = new ArrayList<>();
    for (Job.Source source : sources) {
      if (options.needsFloors()) {
        Job floors = new Job(contenders, Floors.NAME, source, plans.get(0), Stage.WORKLOADS, null);
        parts.add(new Part(List.of(List.of(floors))));
      }
      for (RunPlan plan : plans) {
        if (Stream.of(Row.values()).anyMatch(row -> plan.has(row) && StoreRun.runs(row))) {
          boolean reads = Stream.of(Row.GET, Row.MISS, Row.SHORT_SCAN).anyMatch(plan::has);
          parts.add(grouped(jobs(source, plan, Stage.WORKLOADS, null), source, reads));
        }
        for (Mix mix : mixes) {
          parts.add(grouped(jobs(source, plan, Stage.MIX, mix), source, mix.takesTurns()));
        }
        if (plan.has(Row.AGED)) {
          List<Job> jobs =
              jobs(source, plan, Stage.AGE, null).stream()
                  .flatMap(job -> Stream.of(job, job.at(Stage.RECOVER)))
                  .toList();
          parts.add(grouped(jobs, source, false));
        }
        if (plan.has(Row.COLD_GET)) {
          parts.add(grouped(jobs(source, plan, Stage.COLD, null), source, false));
        }
      }
    }
    return parts;
  }

  private List<Job> jobs(Job.Source source, RunPlan plan, Stage stage, @Nullable Mix mix) {
    return chosen.stream()
        .map(kind -> new Job(contenders, kind.name(), source, plan, stage, mix))
        .toList();
  }

  /** Groups as many jobs as memory and disk can hold at once if they take turns, otherwise none. */
  private Part grouped(List<Job> jobs, Job.Source source, boolean takeTurns) throws IOException {
    long store = LOADED_FACTOR * source.bytes() + SMALL_BYTES;
    long inMemory = MachineMemory.cacheBytes() / (options.heapBytes() + (JVM_MIB << 20) + store);
    long onDisk = 1 + (usableBytes() - neededBytes(source)) / store;
    int size = takeTurns ? (int) Math.max(1, Math.min(jobs.size(), Math.min(inMemory, onDisk))) : 1;
    if (takeTurns && size < jobs.size()) {
      warnings.add(
          "Memory and disk have room for only %s of the stores at once, so not all of them took turns at reading, and their ranges are wider. A smaller --heap makes room."
              .formatted(size));
    }
    return new Part(jobs.stream().gather(Gatherers.windowFixed(size)).toList());
  }

  private long usableBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  private static long neededBytes(Job.Source source) {
    return source.bytes() * DISK_FACTOR + (1L << 30);
  }

  private void checkSpace(Job.Source source) throws IOException {
    long needed = neededBytes(source);
    long usable = usableBytes();
    if (usable < needed) {
      throw new IOException(
          "%s has %s MiB free, but the benchmark needs %s MiB; choose another directory with --data, or reduce --keys"
              .formatted(directory.getParent(), usable >> 20, needed >> 20));
    }
  }

  /** Runs a group of jobs. Each runs alone until it ends or needs the others for its turns. */
  private void run(int round, List<Job> heat, Progress progress)
      throws IOException, InterruptedException {
    List<Job> due = new ArrayList<>(heat.stream().filter(this::isDue).toList());
    // A store that was loaded earlier has been paused for longer.
    Collections.rotate(due, round - 1);
    List<Child> children = new ArrayList<>();
    try {
      for (Job job : due) {
        String name = "round " + round + ": " + job.describe();
        if (job.stage() != Stage.RECOVER) {
          progress.begin(job.stage() == Stage.AGE ? name + ", aged" : name);
        }
        children.add(
            new Child(
                job,
                job.stage() == Stage.COLD ? heapForColdData(job.source()) : options.heap,
                options.jvmOptions,
                directoryOf(job),
                step -> progress.step(name + ": " + step),
                result -> add(round, result)));
        children.getLast().awaitRequest();
      }
      takeTurns(
          children, row -> progress.step("round " + round + ": " + row.text() + ", in turns"));
    } finally {
      children.forEach(Child::close);
    }
    if (heat.getFirst().stage() == Stage.RECOVER) {
      Directories.remove(directoryOf(heat.getFirst()));
    }
    progress.finish(due, heat.stream().filter(not(due::contains)).toList());
  }

  private Path directoryOf(Job job) {
    return directory.resolve(
        "run-" + chosen.stream().map(ContenderKind::name).toList().indexOf(job.name()));
  }

  private static void takeTurns(List<Child> children, Consumer<Row> onStart)
      throws IOException, InterruptedException {
    while (true) {
      Child.Request next =
          children.stream()
              .map(Child::request)
              .filter(Objects::nonNull)
              .min(Comparator.comparing(Child.Request::row))
              .orElse(null);
      if (next == null) {
        return;
      }
      onStart.accept(next.row());
      double turn = Math.clamp(next.seconds() / TURNS, MIN_TURN_SECONDS, MAX_TURN_SECONDS);
      long cycles = Math.max(1, Math.round(next.seconds() / turn));
      Turns.take(
          children.stream()
              .<Turns.Taker>map(child -> length -> child.answer(next, length))
              .toList(),
          cycles,
          next.seconds() / (double) cycles);
      for (Child child : children) {
        child.answer(next, 0);
      }
    }
  }

  private void add(int round, Result result) {
    (Double.isNaN(result.get(Metric.ELAPSED)) ? rounds : timeline).add(round, result);
  }

  /**
   * Returns a heap size that leaves memory for a third of the data. A process touches its whole
   * heap when it starts.
   */
  private String heapForColdData(Job.Source source) {
    long taken = MachineMemory.cacheBytes() - source.bytes() / COLD_FACTOR;
    // The JVM needs about 2% more for its collector, and some memory whatever its heap.
    long mib = (taken >> 20) * 39 / 40 - JVM_MIB;
    return mib > MIN_COLD_HEAP_MIB ? mib + "m" : options.heap;
  }

  /** Returns whether to run a job. What has failed or fallen behind does not run again. */
  private boolean isDue(Job job) {
    List<Result> own = rounds.matching(Map.of(Label.CONTENDER, job.name()));
    Mix mix = job.mix();
    if (own.stream().anyMatch(Result::hasErrors)) {
      return false;
    } else if (mix != null) {
      return own.stream()
          .filter(result -> result.matches(job.labels(mix.row())) && result.matches(mix.labels()))
          .allMatch(result -> result.problem() == null);
    }
    Result aged = rounds.median(job.labels(Row.AGED));
    return job.stage() != Stage.RECOVER || (aged.ran() && aged.problem() == null);
  }

  private Map<String, String> header(IntSummaryStatistics repeats) throws IOException {
    Job.Source first = sources.get(0);
    RunPlan plan = plans.get(0);
    String sizes =
        sources.stream().map(source -> source.sizes().toString()).collect(Collectors.joining(", "));
    Map<String, String> header = Machine.describe(directory);
    header.put(
        "data",
        options.dump == null
            ? "%s keys of %s bytes (zero-padded even numbers), partly compressible values of %s bytes"
                .formatted(first.keys(), first.keyBytes(), sizes)
            : "%s entries of %s; on average, keys of %s and values of %s bytes"
                .formatted(first.keys(), options.dump.getFileName(), first.keyBytes(), sizes));
    boolean onlyMixes = Stream.of(Row.values()).filter(plan::has).allMatch(Row::isMix);
    header.put(
        "runs",
        "medians of %s interleaved round(s) in new JVMs; heap %s; %sseed %s"
            .formatted(
                (repeats.getMin() < repeats.getMax() ? repeats.getMin() + " to " : "")
                    + repeats.getMax(),
                options.heap,
                onlyMixes ? "" : "at most " + plan.capSeconds() + " s per workload; ",
                plan.seed()));
    if (!mixes.isEmpty() && (onlyMixes || options.hasOwnWorkload())) {
      Mix mix = mixes.getFirst();
      header.put(
          "mixes",
          "%s s each, %s"
              .formatted(
                  mix.seconds(),
                  mix.rate() == 0
                      ? "as fast as each store can"
                      : "at %s calls per second; latency counts from when a call was due"
                          .formatted(Numbers.count(mix.rate()))));
    }
    if (plan.has(Row.COLD_GET)) {
      header.put(
          COLD,
          "a larger heap leaves memory for a third of the data; gets and overwrites run five times as long as other workloads");
    }
    header.put("flags", String.join(" ", ChildProcess.flags(options.heap)));
    if (!options.jvmOptions.isEmpty()) {
      header.put("jvm options", String.join(" ", options.jvmOptions));
    }
    header.put("threads", "1, unless a row says otherwise");
    header.put("durability", "shown after each workload name; applies when a write returns");
    header.put(
        "latencies",
        "µs per call (per batch of ten for batch); floor is the rate relative to the machine's baseline");
    return header;
  }
}
