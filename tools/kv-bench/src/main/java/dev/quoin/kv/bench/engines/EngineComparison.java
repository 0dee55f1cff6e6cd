package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.spi.internal.MachineMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the storage engine benchmark. Rounds are interleaved across contenders, and each run has
 * separate processes.
 *
 * @param plans one plan for each durability
 * @param terminal shows the current step. Without a terminal, each contender's run prints one line
 */
record EngineComparison(
    EnginesCommand options,
    Contenders contenders,
    List<ContenderKind> chosen,
    List<RunPlan> plans,
    Rounds rounds,
    Terminal terminal) {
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

  /** Measures every contender on every source, and returns the report. */
  EngineReport run(List<ChildMain.Source> sources, Path directory)
      throws IOException, InterruptedException {
    for (ChildMain.Source source : sources) {
      checkSpace(source, directory);
      if (plans.getFirst().has(Row.COLD_GET) && source.bytes() < MIN_COLD_BYTES) {
        throw options.tooLittleForCold(source);
      }
    }
    Set<String> warnings = new LinkedHashSet<>();
    if (sources.stream().anyMatch(source -> source.bytes() < SMALL_BYTES)) {
      warnings.add(
          "The data is small: disk, memory and recovery are mostly fixed costs, and a larger store may have other winners.");
    }
    long start = System.nanoTime();
    int done = 0;
    for (; done < options.repeats && hasTimeForAnother(done, System.nanoTime() - start); done++) {
      if (Machine.isBusy() && warnings.add(BUSY)) {
        rounds.progress("warning: " + BUSY);
      }
      rounds.run(done + 1, done + 1, round -> runRound(round, sources, directory));
    }
    return new EngineReport(
        header(sources, directory, done),
        rounds,
        chosen,
        sources.stream().map(ChildMain.Source::valueBytes).toList(),
        plans.stream().map(RunPlan::durability).toList(),
        contenders.direct(),
        options.quick,
        List.copyOf(warnings));
  }

  /** Returns whether another round would end within the time limit, if there is one. */
  private boolean hasTimeForAnother(int done, long elapsedNanos) {
    Duration limit = options.timeLimit();
    return done == 0 || limit == null || elapsedNanos + 1.1 * elapsedNanos / done < limit.toNanos();
  }

  private void runRound(int round, List<ChildMain.Source> sources, Path directory)
      throws IOException, InterruptedException {
    for (ChildMain.Source source : sources) {
      if (options.needsFloors()) {
        measure(round, Floors.NAME, source, plans.get(0), directory);
      }
      for (RunPlan plan : plans) {
        for (ContenderKind kind : chosen) {
          measure(round, kind.name(), source, plan, directory);
        }
      }
    }
  }

  private static void checkSpace(ChildMain.Source source, Path directory) throws IOException {
    long needed = source.bytes() * DISK_FACTOR + (1L << 30);
    long usable = Files.getFileStore(directory).getUsableSpace();
    if (usable < needed) {
      throw new IOException(
          "%s has %s MiB free, but the benchmark needs %s MiB; choose another directory with --data, or reduce --keys"
              .formatted(directory.getParent(), usable >> 20, needed >> 20));
    }
  }

  private void measure(int round, String name, ChildMain.Source source, RunPlan plan, Path parent)
      throws IOException, InterruptedException {
    Path directory = Files.createDirectory(parent.resolve("run"));
    String run = "%s, %s B, %s".formatted(name, source.valueBytes(), plan.durability());
    if (!terminal.errIsTerminal()) {
      rounds.progress(run);
    }
    try {
      for (ChildMain.Stage stage : ChildMain.Stage.values()) {
        if (isDue(stage, name, source, plan)) {
          new ChildMain.Job(contenders, name, source, plan, stage)
              .fork(
                  stage == ChildMain.Stage.COLD ? heapForColdData(source) : options.heap,
                  options.jvmOptions,
                  directory,
                  step -> terminal.showStatus("round %s: %s: %s".formatted(round, run, step)),
                  rounds::add);
        }
      }
    } finally {
      terminal.showStatus("");
    }
    Directories.remove(directory);
  }

  /**
   * Returns a heap size that leaves memory for a third of the data. A process touches its whole
   * heap when it starts.
   */
  private String heapForColdData(ChildMain.Source source) {
    long taken = MachineMemory.cacheBytes() - source.bytes() / COLD_FACTOR;
    // The JVM needs about 2% more for its collector, and some memory whatever its heap.
    long mib = (taken >> 20) * 39 / 40 - JVM_MIB;
    return mib > MIN_COLD_HEAP_MIB ? mib + "m" : options.heap;
  }

  /** Returns whether to run a stage. A contender that has failed does not run again. */
  private boolean isDue(ChildMain.Stage stage, String name, ChildMain.Source source, RunPlan plan) {
    if (rounds.matching(Map.of(Label.CONTENDER, name)).stream().anyMatch(Result::hasErrors)) {
      return false;
    }
    Result aged = rounds.median(Row.AGED.labels(name, source.valueBytes(), plan.durability()));
    return switch (stage) {
      case WORKLOADS -> !plan.workloads().equals(List.of(COLD));
      case AGE -> plan.has(Row.AGED) && !name.equals(Floors.NAME);
      case RECOVER -> aged.ran() && aged.problem() == null;
      case COLD -> plan.has(Row.COLD_GET) && !name.equals(Floors.NAME);
    };
  }

  private Map<String, String> header(List<ChildMain.Source> sources, Path directory, int repeats)
      throws IOException {
    ChildMain.Source first = sources.get(0);
    RunPlan plan = plans.get(0);
    String sizes =
        sources.stream().map(source -> "" + source.valueBytes()).collect(Collectors.joining(", "));
    Map<String, String> header = Machine.describe(directory);
    header.put(
        "data",
        options.dump == null
            ? "%s keys of %s bytes (zero-padded even numbers), partly compressible values of %s bytes"
                .formatted(first.keys(), first.keyBytes(), sizes)
            : "%s entries of %s; on average, keys of %s and values of %s bytes"
                .formatted(first.keys(), options.dump.getFileName(), first.keyBytes(), sizes));
    header.put(
        "runs",
        "medians of %s interleaved round(s) in new JVMs; heap %s; at most %s s per workload; seed %s"
            .formatted(repeats, options.heap, plan.capSeconds(), plan.seed()));
    if (plan.has(Row.COLD_GET)) {
      header.put(
          COLD,
          "a larger heap leaves memory for a third of the data; gets and overwrites run five times as long as other workloads");
    }
    header.put("flags", String.join(" ", ChildProcess.flags(options.heap)));
    if (!options.jvmOptions.isEmpty()) {
      header.put("jvm options", String.join(" ", options.jvmOptions));
    }
    header.put("threads", "%s for mixed, 64 for durable-64, otherwise 1".formatted(plan.threads()));
    header.put("durability", "shown after each workload name; applies when a write returns");
    header.put(
        "latencies",
        "µs per call (per batch of ten for batch); floor is the rate relative to the machine's baseline");
    return header;
  }
}
