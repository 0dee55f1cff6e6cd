package dev.quoin.kv.bench.regression;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.ScratchDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench regression}: finds loads under which this build is slower than a release. */
@Command(
    name = "regression",
    description = {
      "Compares the throughput of this build with a released build: embedded, on one node and on a"
          + " cluster.",
      "Exits with code 1 if, in two consecutive runs, a load is slower by more than the measurement"
          + " noise (95%% confidence) plus --tolerance."
    })
public final class RegressionCommand extends BenchCommand {
  private static final int SLOWER = 1;
  private static final List<String> HEADINGS =
      List.of("deployment", "load", "verdict", "released/s", "current/s", "ratio", "from", "to");

  /** Enables only the C1 compiler, because C2 needs minutes to warm up on a small machine. */
  static final List<String> QUICK_FLAGS =
      List.of(
          "-Xms192m",
          "-Xmx192m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

  @Option(
      names = "--released",
      paramLabel = "DIR",
      required = true,
      description =
          "Directory with the jars of the released build, such as the lib directory of its"
              + " distribution.")
  Path released = Path.of("");

  @Option(
      names = "--quick",
      description =
          "Run for about a minute, without the optimizing compiler. Detects only large"
              + " regressions.")
  boolean quick;

  @Option(
      names = "--deployments",
      split = ",",
      description = "Deployments to compare: embedded, node, cluster or all (default: all).")
  List<String> deployments = List.of("all");

  @Option(
      names = "--forks",
      description =
          "Number of times to repeat the comparison in new processes (default: 5; quick: 1).")
  @Nullable Integer forks;

  @Option(
      names = "--tolerance",
      paramLabel = "PERCENT",
      description = "Slowdown to accept beyond the measurement noise, in percent (default: 0).")
  int tolerance;

  @Option(
      names = "--data",
      description = "Directory for temporary data (default: the current directory).")
  @Nullable Path data;

  private final List<List<String>> table = new ArrayList<>(List.of(HEADINGS));
  private final List<String> slower = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    check(Files.isDirectory(released), "--released: %s (expected: a directory of jars)", released);
    List<String> chosen =
        select(
            "--deployments",
            deployments,
            Arrays.stream(Deployment.Kind.values()).map(RegressionCommand::text).toList());
    Schedule schedule =
        quick
            ? new Schedule(QUICK_FLAGS, requireNonNullElse(forks, 1), 8, 0.1, 0.25)
            : new Schedule(ChildProcess.flags("512m"), requireNonNullElse(forks, 5), 4, 0.5, 3);
    checkRange("--forks", schedule.forks(), 1, 100);
    checkRange("--tolerance", tolerance, 0, 99);
    int code = measure(out -> run(chosen, schedule, out));
    return code == OK && !slower.isEmpty() ? SLOWER : code;
  }

  private boolean run(List<String> chosen, Schedule schedule, PrintWriter out)
      throws IOException, InterruptedException {
    Build old = Build.released(released);
    try (ScratchDirectory scratch = ScratchDirectory.in(data)) {
      for (String name : chosen) {
        compare(
            old, Deployment.Kind.valueOf(name.toUpperCase(Locale.ROOT)), schedule, scratch.path());
      }
      out.print(new Report(header(schedule, scratch.path())).title("loads").table(table));
    }
    out.println(
        slower.isEmpty()
            ? "no load is slower by more than the noise plus the tolerance of " + tolerance + " %"
            : "slower: " + String.join(", ", slower));
    out.flush();
    return true;
  }

  /**
   * Compares the builds in one deployment. A slowdown counts only if a second run confirms it,
   * because one of nine loads often looks slower by chance.
   */
  private void compare(Build old, Deployment.Kind kind, Schedule schedule, Path directory)
      throws IOException, InterruptedException {
    IntConsumer onFork =
        fork -> progress("%s: fork %s of %s".formatted(text(kind), fork, schedule.forks()));
    Map<Probe.Load, Rates> found = schedule.run(old, kind, directory, onFork);
    if (found.values().stream().anyMatch(this::isSlower)) {
      progress(text(kind) + ": measuring again to confirm a slowdown");
      Map<Probe.Load, Rates> again = schedule.run(old, kind, directory, onFork);
      found.replaceAll((load, first) -> isSlower(first) ? requireNonNull(again.get(load)) : first);
    }
    found.forEach((load, rates) -> {
      if (isSlower(rates)) {
        slower.add(text(kind) + " " + text(load));
      }
      table.add(
          List.of(
              text(kind),
              text(load),
              verdict(rates),
              Numbers.count(rates.baseline()),
              Numbers.count(rates.measured()),
              Numbers.ratio(rates.ratio()),
              Numbers.ratio(rates.low()),
              Numbers.ratio(rates.high())));
    });
  }

  private boolean isSlower(Rates rates) {
    return rates.isSlower(tolerance / 100.0);
  }

  private String verdict(Rates rates) {
    if (rates.isSlower(0)) {
      return isSlower(rates) ? "SLOWER" : "tolerated";
    }
    return rates.isFaster() ? "faster" : "within noise";
  }

  private Map<String, String> header(Schedule schedule, Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put("flags", String.join(" ", schedule.flags()));
    header.put("released", released.toString());
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes, scans of %s entries, engine mmap"
            .formatted(Probe.KEYS, Probe.VALUE_BYTES, Probe.SCANNED));
    header.put(
        "calls",
        "one thread if embedded, otherwise "
            + Probe.CLIENTS
            + " concurrent calls; only a cluster syncs its writes");
    header.put(
        "runs",
        "%s fork(s) with %s runs of %s s per load; from and to bound the 95 %% confidence interval of the ratio across %s; tolerance %s %%"
            .formatted(
                schedule.forks(),
                schedule.runs(),
                schedule.seconds(),
                schedule.forks() == 1 ? "runs" : "forks",
                tolerance));
    return header;
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
