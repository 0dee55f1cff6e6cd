package dev.quoin.kv.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Runs the rounds of a benchmark and collects their results. Every round measures everything once,
 * so that a drift in the machine's speed affects all results alike. Round 0 is a burn-in, which
 * warms up the JIT compilers and whose results are discarded. Not thread-safe.
 */
public final class Rounds {
  /** The measurements of one round, which it passes to {@link #add}. */
  @FunctionalInterface
  public interface Body {
    void run(int round) throws IOException, InterruptedException;
  }

  private final Consumer<String> progress;
  private final List<Result> results = new ArrayList<>();
  private int round = 1;

  public Rounds(Consumer<String> progress) {
    this.progress = progress;
  }

  /** Runs the rounds from {@code first}, which is 0 for a burn-in, to {@code last}. */
  public void run(int first, int last, Body body) throws IOException, InterruptedException {
    for (round = first; round <= last; round++) {
      body.run(round);
    }
  }

  /** Reports a step of the current round. */
  public void progress(String step) {
    progress.accept((round == 0 ? "burn-in" : "round " + round) + ": " + step);
  }

  /** Records a result of the current round. */
  public void add(Result result) {
    add(round, result);
  }

  /** Records a result of the given round. */
  public void add(int round, Result result) {
    if (round > 0) {
      results.add(new Result(result.labels(), round, result.metrics(), result.problem()));
    }
  }

  public List<Result> all() {
    return List.copyOf(results);
  }

  /** Returns the results that have all the given labels. */
  public List<Result> matching(Map<Label, ?> labels) {
    return results.stream().filter(result -> result.matches(labels)).toList();
  }

  /** Returns the results that a median combines. */
  public List<Result> behind(Result median) {
    return results.stream().filter(result -> result.labels().equals(median.labels())).toList();
  }

  /** Returns whether no result has a problem. */
  public boolean isComplete() {
    return results.stream().allMatch(result -> result.problem() == null);
  }

  /** Returns one median for each set of labels, in the order in which they were first measured. */
  public List<Result> medians() {
    Map<Map<Label, Object>, List<Result>> groups = new LinkedHashMap<>();
    for (Result result : results) {
      groups.computeIfAbsent(result.labels(), labels -> new ArrayList<>()).add(result);
    }
    return groups.values().stream().map(Rounds::combine).toList();
  }

  /** Returns the median of the results with these labels, or {@link Result#EMPTY} if none ran. */
  public Result median(Map<Label, ?> labels) {
    List<Result> group = matching(labels);
    return group.isEmpty() ? Result.EMPTY : combine(group);
  }

  private static Result combine(List<Result> group) {
    Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      double[] sorted = sorted(group, metric);
      if (sorted.length > 0) {
        metrics.put(
            metric,
            metric.unit() == Metric.Unit.TOTAL ? Arrays.stream(sorted).sum() : median(sorted));
      }
    }
    // Report a failed round even if the other rounds succeeded.
    String problem =
        group.stream().map(Result::problem).filter(Objects::nonNull).findFirst().orElse(null);
    return new Result(group.get(0).labels(), 0, metrics, problem);
  }

  /** Returns the median of values in ascending order, of which there must be at least one. */
  public static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** Returns the measured values of a metric in ascending order. */
  public static double[] sorted(List<Result> results, Metric metric) {
    return results.stream()
        .mapToDouble(result -> result.get(metric))
        .filter(value -> !Double.isNaN(value))
        .sorted()
        .toArray();
  }
}
