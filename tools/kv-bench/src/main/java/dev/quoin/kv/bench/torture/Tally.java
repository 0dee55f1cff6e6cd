package dev.quoin.kv.bench.torture;

import dev.quoin.kv.simulation.scenario.Simulation;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What each scenario of a campaign has run. Thread-safe. */
final class Tally {
  private static final String ROW = "%-14s %6s %8s %10s %8s %11s%n";

  private record Sum(long runs, long nanos, long calls, long faults, int violations) {
    static final Sum ZERO = new Sum(0, 0, 0, 0, 0);

    Sum plus(Sum other) {
      return new Sum(
          runs + other.runs,
          nanos + other.nanos,
          calls + other.calls,
          faults + other.faults,
          violations + other.violations);
    }
  }

  private final Map<String, Sum> sums = new LinkedHashMap<>();
  private final List<String> replays = new ArrayList<>();

  Tally(List<String> scenarios) {
    scenarios.forEach(scenario -> sums.put(scenario, Sum.ZERO));
  }

  synchronized void passed(String scenario, long nanos, Simulation.Outcome outcome) {
    sums.merge(scenario, new Sum(1, nanos, outcome.calls(), outcome.faults(), 0), Sum::plus);
  }

  synchronized void failed(String scenario, long nanos, String replay) {
    sums.merge(scenario, new Sum(1, nanos, 0, 0, 1), Sum::plus);
    replays.add(replay);
  }

  private synchronized Sum total() {
    return sums.values().stream().reduce(Sum.ZERO, Sum::plus);
  }

  long runs() {
    return total().runs();
  }

  int violations() {
    return total().violations();
  }

  String totals() {
    Sum total = total();
    return "%s calls, %s faults, %s violations"
        .formatted(total.calls(), total.faults(), total.violations());
  }

  /** Prints a row for each scenario, and the command that replays each violation. */
  synchronized void print(PrintWriter out) {
    out.printf(Locale.ROOT, ROW, "scenario", "seeds", "seconds", "calls", "faults", "violations");
    sums.forEach((scenario, sum) ->
        out.printf(
            Locale.ROOT,
            ROW,
            scenario,
            sum.runs(),
            Math.round(sum.nanos() / 1e9),
            sum.calls(),
            sum.faults(),
            sum.violations()));
    if (!replays.isEmpty()) {
      out.println("to replay the violations:");
      replays.forEach(replay -> out.println("  " + replay));
    }
  }
}
