package dev.quoin.kv.bench.regression;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.ChildProcess;
import dev.quoin.kv.bench.Scratch;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Report;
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

/**
 * {@code kv bench regression}: names the loads at which this build is slower than a released one.
 */
@Command(
    name = "regression",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs this build and a released one in turns: embedded, on one node and on a cluster.",
      "Exits with 1 if a load lost more than the noise of the run, twice in a row."
    })
final class RegressionCommand extends BenchCommand {
  private static final int SLOWER = 1;
  private static final List<String> HEAD =
      List.of("deployment", "load", "verdict", "released/s", "current/s", "ratio", "from", "to");

  /** The first compiler is done within a moment; the second needs minutes on a small machine. */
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
      description = "The jars of the released build, such as lib of its distribution.")
  Path released = Path.of("");

  @Option(
      names = "--quick",
      description = "About a minute, without the optimizing compiler: finds large losses only.")
  boolean quick;

  @Option(
      names = "--deployments",
      split = ",",
      description = "embedded, node, cluster or all (default: all).")
  List<String> deployments = List.of("all");

  @Option(
      names = "--forks",
      description = "How often the processes are started (default: 5; quick: 1).")
  @Nullable Integer forks;

  @Option(
      names = "--tolerance",
      paramLabel = "PERCENT",
      description = "The loss that is accepted beyond the noise (default: 0).")
  int tolerance;

  @Option(
      names = "--data",
      description = "Where stores are made and removed (default: a new directory here).")
  @Nullable Path data;

  private final List<List<String>> table = new ArrayList<>(List.of(HEAD));
  private final List<String> slower = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    check(Files.isDirectory(released), "--released: %s (expected: a directory of jars)", released);
    List<String> chosen =
        some(
            "--deployments",
            deployments,
            Arrays.stream(Deployment.Kind.values()).map(RegressionCommand::text).toList());
    Turns turns =
        quick
            ? new Turns(QUICK_FLAGS, requireNonNullElse(forks, 1), 8, 0.1, 0.25)
            : new Turns(ChildProcess.flags("512m"), requireNonNullElse(forks, 5), 4, 0.5, 3);
    within("--forks", turns.forks(), 1, 100);
    within("--tolerance", tolerance, 0, 99);
    int code = measure(out -> run(chosen, turns, out));
    return code == OK && !slower.isEmpty() ? SLOWER : code;
  }

  private boolean run(List<String> chosen, Turns turns, PrintWriter out) throws IOException {
    Build old = Build.released(released);
    try (Scratch scratch = Scratch.in(data)) {
      for (String name : chosen) {
        compare(old, Deployment.Kind.valueOf(name.toUpperCase(Locale.ROOT)), turns, scratch.path());
      }
      out.print(new Report(header(turns, scratch.path())).title("loads").table(table, 3, false));
    }
    out.println(
        slower.isEmpty()
            ? "no load is slower beyond noise" + (tolerance > 0 ? " and tolerance" : "")
            : "slower: " + String.join(", ", slower));
    out.flush();
    return true;
  }

  /** Among nine loads one often looks slower by chance, so a loss has to show twice. */
  private void compare(Build old, Deployment.Kind kind, Turns turns, Path directory)
      throws IOException {
    IntConsumer onFork =
        fork -> progress("%s: fork %s of %s".formatted(text(kind), fork, turns.forks()));
    Map<Probe.Load, Rates> found = turns.run(old, kind, directory, onFork);
    if (found.values().stream().anyMatch(this::isSlower)) {
      progress(text(kind) + ": measuring again to confirm a loss");
      Map<Probe.Load, Rates> again = turns.run(old, kind, directory, onFork);
      found.replaceAll((load, first) -> isSlower(first) ? requireNonNull(again.get(load)) : first);
    }
    found.forEach(
        (load, rates) -> {
          if (isSlower(rates)) {
            slower.add(text(kind) + " " + text(load));
          }
          table.add(
              List.of(
                  text(kind),
                  text(load),
                  verdict(rates),
                  Numbers.count(rates.released()),
                  Numbers.count(rates.current()),
                  Numbers.ratio(rates.ratio()),
                  Numbers.ratio(rates.ratio() / rates.noise()),
                  Numbers.ratio(rates.ratio() * rates.noise())));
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

  private Map<String, String> header(Turns turns, Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put("flags", String.join(" ", turns.flags()));
    header.put("released", released.toString());
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes, scans of %s entries, engine mmap"
            .formatted(Probe.KEYS, Probe.VALUE_BYTES, Probe.SCANNED));
    header.put(
        "calls",
        "embedded one thread, else " + Probe.CLIENTS + " at once; each build's default durability");
    header.put(
        "runs",
        "%s fork(s) of %s turns of %s s; from and to: 95 %% confidence over the %s; tolerance %s %%"
            .formatted(
                turns.forks(),
                turns.turns(),
                turns.seconds(),
                turns.forks() == 1 ? "turns of one start" : "forks",
                tolerance));
    return header;
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
