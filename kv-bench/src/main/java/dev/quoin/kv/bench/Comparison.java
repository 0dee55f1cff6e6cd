package dev.quoin.kv.bench;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.bench.report.EngineRatios;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Medians;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.SvgChart;
import dev.quoin.kv.bench.report.TextReport;
import dev.quoin.kv.bench.workload.Directories;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.Rows;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the storage engine benchmark and prints its report. Rounds are interleaved across
 * contenders, and each run has a separate process.
 */
final class Comparison {
  /** The most disk space that a contender may use at one time, as a multiple of the data size. */
  private static final int DISK_FACTOR = 8;

  /**
   * The parameters. {@code sizes} are value sizes in bytes; a null {@code data} directory means the
   * current one.
   */
  record Plan(
      long keys,
      int keyBytes,
      List<Integer> sizes,
      List<Durability> durabilities,
      int threads,
      List<String> workloads,
      int rounds,
      String heap,
      double capSeconds,
      double durableSeconds,
      long warmupKeys,
      long seed,
      @Nullable Path data,
      @Nullable Path json,
      @Nullable Path chart,
      String format) {}

  private final Map<String, ContenderKind> kinds;
  private final List<ContenderKind> chosen;
  private final Plan plan;
  private final Consumer<String> progress;
  private final List<Measurement> measurements = new ArrayList<>();

  Comparison(
      Map<String, ContenderKind> kinds,
      List<ContenderKind> chosen,
      Plan plan,
      Consumer<String> progress) {
    this.kinds = kinds;
    this.chosen = chosen;
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs the benchmark, prints its report, and returns whether any measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path base = plan.data() != null ? plan.data() : Path.of("").toAbsolutePath();
    Files.createDirectories(base);
    checkSpace(base);
    Path directory = Files.createTempDirectory(base, "kv-bench-").toAbsolutePath();
    Thread cleaner = new Thread(() -> remove(directory));
    Runtime.getRuntime().addShutdownHook(cleaner);
    Map<String, String> header;
    try {
      header = header(directory);
      rounds(directory);
    } finally {
      remove(directory);
      Runtime.getRuntime().removeShutdownHook(cleaner);
    }
    report(header, out);
    return measurements.stream().anyMatch(row -> row.problem() == null);
  }

  private void remove(Path directory) {
    try {
      Directories.remove(directory);
    } catch (IOException e) {
      progress.accept("cannot remove " + directory + ": " + e);
    }
  }

  private void checkSpace(Path base) throws IOException {
    int largest = plan.sizes().stream().mapToInt(size -> size).max().orElse(0);
    long needed = plan.keys() * (plan.keyBytes() + largest) * DISK_FACTOR + (2L << 30);
    long usable = Files.getFileStore(base).getUsableSpace();
    if (usable < needed) {
      throw new IOException(
          "%s has %s MiB free, but the benchmark needs %s MiB; choose another directory with --data, or reduce --keys"
              .formatted(base, usable >> 20, needed >> 20));
    }
  }

  private void rounds(Path directory) throws IOException, InterruptedException {
    List<String> names = new ArrayList<>(List.of(Floors.NAME));
    chosen.forEach(kind -> names.add(kind.name()));
    int total = plan.rounds() * plan.sizes().size() * plan.durabilities().size() * names.size();
    int number = 0;
    long start = System.nanoTime();
    for (int round = 1; round <= plan.rounds(); round++) {
      for (int size : plan.sizes()) {
        for (int i = 0; i < plan.durabilities().size(); i++) {
          for (String name : names) {
            number++;
            if (name.equals(Floors.NAME) && i > 0) {
              continue;
            }
            Durability durability = plan.durabilities().get(i);
            String prefix =
                String.format(
                    Locale.ROOT,
                    "[%d/%d %ds] %s, %d B, %s, round %d: ",
                    number,
                    total,
                    Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                    name,
                    size,
                    durability,
                    round);
            fork(directory, prefix, runPlan(name, round, size, durability, i == 0));
          }
        }
      }
    }
  }

  private RunPlan runPlan(
      String name, int round, int size, Durability durability, boolean withDurable) {
    // Durable puts always use SYNC, so they run for only one value of --durability.
    Set<String> workloads =
        plan.workloads().stream()
            .filter(workload -> withDurable || !workload.equals("durable"))
            .collect(Collectors.toSet());
    return new RunPlan(
        name,
        round,
        plan.keys(),
        plan.keyBytes(),
        size,
        durability,
        plan.threads(),
        workloads,
        plan.warmupKeys(),
        plan.capSeconds(),
        plan.durableSeconds(),
        plan.seed());
  }

  private void fork(Path directory, String prefix, RunPlan run)
      throws IOException, InterruptedException {
    Path runDirectory = Files.createTempDirectory(directory, run.contender() + "-");
    String failure =
        ChildProcess.run(
            run,
            plan.heap(),
            runDirectory,
            step -> progress.accept(prefix + step),
            measurements::add);
    if (failure != null) {
      progress.accept(prefix + failure);
      measurements.add(
          new Measurement(
              run.contender(),
              Rows.RUN,
              run.valueBytes(),
              run.durability(),
              1,
              run.repeat(),
              Map.of(),
              failure));
    }
    Directories.remove(runDirectory);
  }

  private Map<String, String> header(Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put("flags", String.join(" ", ChildProcess.flags(plan.heap())));
    header.put(
        "data",
        "%s keys of %s bytes (zero-padded even numbers), random values of %s bytes"
            .formatted(
                plan.keys(),
                plan.keyBytes(),
                plan.sizes().stream().map(String::valueOf).collect(Collectors.joining(", "))));
    header.put(
        "runs",
        ("medians of %s interleaved rounds; one process per contender and round; warm-up with %s"
                + " keys; time limit of %s s per workload; seed %s")
            .formatted(plan.rounds(), plan.warmupKeys(), plan.capSeconds(), plan.seed()));
    header.put("threads", "%s for mixed, 64 for durable-64, otherwise 1".formatted(plan.threads()));
    header.put("durability", "shown after each workload name; applies when a write returns");
    header.put(
        "latencies",
        "µs per call (per batch of ten for batch); the floor column is the rate relative to the"
            + " machine's baseline");
    return header;
  }

  private void report(Map<String, String> header, PrintWriter out) throws IOException {
    Medians medians = new Medians(measurements);
    List<Ratio> ratios = new ArrayList<>();
    for (int size : plan.sizes()) {
      for (Durability durability : plan.durabilities()) {
        ratios.addAll(new EngineRatios(medians, kinds.values(), size, durability).compute());
      }
    }
    StringWriter json = new StringWriter();
    JsonReport.write(json, header, settings(), measurements, medians, ratios);
    if (plan.format().equals("json")) {
      out.println(json);
    } else {
      out.print(TextReport.render(header, medians, ratios, plan.format().equals("table")));
    }
    out.flush();
    if (plan.json() != null) {
      OutputOptions.write(plan.json(), json.toString());
    }
    if (plan.chart() != null) {
      OutputOptions.write(plan.chart(), chart(header, medians));
    }
  }

  private String chart(Map<String, String> header, Medians medians) {
    int size = plan.sizes().get(0);
    Set<String> engines =
        kinds.values().stream()
            .filter(kind -> kind.role() == Role.ENGINE)
            .map(ContenderKind::name)
            .collect(Collectors.toSet());
    return SvgChart.render(
        "Storage engines, operations per second",
        "%s keys of %s B, values of %s B, %s; %s"
            .formatted(
                plan.keys(),
                plan.keyBytes(),
                size,
                plan.durabilities().get(0),
                header.get("machine")),
        medians,
        engines,
        size);
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (ContenderKind kind : chosen) {
      settings.put(kind.name(), kind.settings() + "; " + kind.durabilities());
    }
    return settings;
  }
}
