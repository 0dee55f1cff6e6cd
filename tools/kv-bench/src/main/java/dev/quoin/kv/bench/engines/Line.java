package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Result;
import java.util.Comparator;
import java.util.List;

/** One measure of all contenders, and the verdict on it. */
record Line(String title, Metric metric, List<Cell> cells) {
  /** The factor beyond which the whole range of a winner's lead must lie. */
  static final double MARGIN = 1.05;

  boolean higherIsBetter() {
    return metric == Metric.RATE;
  }

  String unit() {
    return switch (metric) {
      case RATE -> "ops/s";
      case DISK, HEAP, NATIVE -> "MiB";
      case SECONDS -> "ms";
      case READ -> "KiB/op";
      case WRITTEN, AMPLIFICATION -> "B/B";
      default -> "µs";
    };
  }

  /** Returns the cells that have a result, the best first. */
  List<Cell> ranking() {
    return cells.stream()
        .filter(Cell::isMeasured)
        .sorted(
            Comparator.comparingDouble(cell -> higherIsBetter() ? -cell.median() : cell.median()))
        .toList();
  }

  /** Returns the cells that rank above the first that is clearly worse than the best. */
  List<Cell> leaders() {
    List<Cell> ranking = ranking();
    return ranking.stream().takeWhile(cell -> !isClearlyBetter(ranking.getFirst(), cell)).toList();
  }

  private boolean isClearlyBetter(Cell best, Cell other) {
    return lead(best, other).low() > MARGIN
        && Math.abs(best.median() - other.median()) > resolution();
  }

  /** Returns the factor by which one cell is better than another. */
  Rates lead(Cell cell, Cell other) {
    return higherIsBetter()
        ? Rates.of(aboveZero(other), aboveZero(cell), metric)
        : Rates.of(aboveZero(cell), aboveZero(other), metric);
  }

  /** A store may need no memory or read nothing, and a ratio to that would be infinite. */
  private List<Result> aboveZero(Cell cell) {
    return cell.rounds().stream()
        .map(round -> round.with(metric, Math.max(round.get(metric), resolution() / 10)))
        .toList();
  }

  /** Returns the difference that the JVM or the file system can cause by themselves. */
  private double resolution() {
    return switch (metric.unit()) {
      case MIB -> 1 << 20;
      case MILLIS -> 0.002;
      default -> metric == Metric.READ ? 0.5 : 0;
    };
  }

  String verdict() {
    List<Cell> ranking = ranking();
    if (ranking.size() < 2 || ranking.getFirst().rounds().size() < 2) {
      return "";
    }
    List<String> leaders = leaders().stream().map(Cell::contender).toList();
    if (leaders.size() == 1) {
      return leaders.getFirst() + ", " + Numbers.ratio(lead(ranking.get(0), ranking.get(1)));
    }
    return leaders.size() < ranking.size() ? String.join(" or ", leaders) : "no clear difference";
  }
}
