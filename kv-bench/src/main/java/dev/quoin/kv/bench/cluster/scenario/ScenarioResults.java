package dev.quoin.kv.bench.cluster.scenario;

import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects the metrics of named loads across rounds, and prints their medians. */
public final class ScenarioResults {
  private final Map<String, List<LoadMetrics>> rounds = new LinkedHashMap<>();

  /** Records the metrics of a load, unless they are from the burn-in (round 0). */
  public void add(int round, String load, LoadMetrics metrics) {
    if (round > 0) {
      rounds.computeIfAbsent(load, unused -> new ArrayList<>()).add(metrics);
    }
  }

  /** Returns the medians of a load across rounds. */
  public LoadMetrics median(String load) {
    return LoadMetrics.median(Objects.requireNonNull(rounds.get(load)));
  }

  /** Returns the median throughput of one load relative to that of another. */
  public Ratio throughput(String load, String other) {
    return Ratio.ofRates(load + " / " + other, median(load).rate(), median(other).rate());
  }

  /** Prints one row per load and the ratios, and returns whether every load ran without errors. */
  public boolean report(Map<String, String> header, List<Ratio> ratios, PrintWriter out) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("load", "ops/s", "p50 µs", "p95", "p99", "max", "errors"));
    List<String> problems = new ArrayList<>();
    for (String load : rounds.keySet()) {
      LoadMetrics median = median(load);
      table.add(
          List.of(
              load,
              Numbers.count(median.rate()),
              Numbers.digits(median.p50()),
              Numbers.digits(median.p95()),
              Numbers.digits(median.p99()),
              Numbers.digits(median.max()),
              Long.toString(median.errors())));
      if (median.problem() != null) {
        problems.add(load + ": " + median.problem());
      }
    }
    out.print(
        new Report(header).title("loads").table(table, 1, false).problems(problems).ratios(ratios));
    out.flush();
    return problems.isEmpty();
  }
}
