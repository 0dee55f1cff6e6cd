package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import java.util.List;

/**
 * One metric of one contender in all rounds.
 *
 * @param contender the name, with an asterisk if the contender has a caveat
 * @param rounds the rounds that have measured the metric
 * @param absence what the report shows if there are none
 */
record Cell(String contender, Metric metric, List<Result> rounds, String absence) {
  static final String FAILED = "failed";
  static final String BEHIND = "behind";

  /**
   * Returns a cell. It has no rounds if the contender failed in any workload or fell behind in any
   * round, because the remaining ones would look valid.
   */
  static Cell of(String contender, Metric metric, List<Result> rounds, boolean failed) {
    if (failed || rounds.stream().anyMatch(round -> round.get(Metric.BEHIND) > 0)) {
      return new Cell(contender, metric, List.of(), failed ? FAILED : BEHIND);
    }
    List<Result> measured =
        rounds.stream().filter(round -> !Double.isNaN(round.get(metric))).toList();
    return new Cell(contender, metric, measured, Numbers.NONE);
  }

  boolean isMeasured() {
    return !rounds.isEmpty();
  }

  double min() {
    return Rounds.sorted(rounds, metric)[0];
  }

  double median() {
    return Rounds.median(Rounds.sorted(rounds, metric));
  }

  double max() {
    return Rounds.sorted(rounds, metric)[rounds.size() - 1];
  }

  String medianText() {
    return isMeasured() ? Numbers.of(metric, median()) : absence;
  }

  /**
   * Returns the median and half the range of the rounds. After an outlier, that half can exceed the
   * median and would suggest negative results, so the text then has the range itself.
   */
  String text() {
    if (rounds.size() < 2 || median() == 0) {
      return medianText();
    }
    long percent = Math.round(50 * (max() - min()) / median());
    String spread =
        percent < 100
            ? "±" + percent + "%"
            : "(" + Numbers.of(metric, min()) + "–" + Numbers.of(metric, max()) + ")";
    return "%s %4s".formatted(medianText(), spread);
  }
}
