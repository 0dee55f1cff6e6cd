package dev.quoin.kv.tck.aging;

import dev.quoin.kv.KvException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Ages a store in ten rounds, and checks that its footprint levels off.
 *
 * <p>Compaction makes a footprint rise and fall, so one high value proves nothing. A resource
 * counts as growing if, in three consecutive rounds, it exceeds its peak of the first three rounds
 * by more than the tolerance.
 *
 * @param steps the total number of steps in all rounds
 * @param crashes the rounds, from 1, after which the store is killed. It first runs another tenth
 *     of a round, so that it dies with background work in progress
 * @param tolerance the allowed increase of each resource
 */
public record AgingRun(long steps, List<Integer> crashes, Footprint tolerance) {
  /** The number of rounds. */
  public static final int ROUNDS = 10;

  /** Leaves seven rounds to one process, because a restart hides memory leaks. */
  public static final List<Integer> DEFAULT_CRASHES = List.of(1, 8, 10);

  private static final int WINDOW = 3;
  private static final String ROW = "%5s %9s %9s %9s %9s %9s %9s %10s %8s %7s %11s";

  /** Runs all rounds, reports each as it ends, and returns the violations. */
  public List<String> run(AgingSubject subject, Consumer<String> report)
      throws IOException, InterruptedException {
    List<Footprint> footprints = new ArrayList<>();
    List<String> violations = new ArrayList<>();
    report.accept(
        ROW.formatted(
            "round",
            "steps/s",
            "p50 us",
            "p95 us",
            "p99 us",
            "disk MiB",
            "heap MiB",
            "direct MiB",
            "mappings",
            "threads",
            "descriptors"));
    try {
      subject.load();
      long perRound = steps / ROUNDS;
      long done = 0;
      for (int round = 1; round <= ROUNDS; round++) {
        Timing timing = subject.run(done, done + perRound);
        done += perRound;
        Footprint footprint = subject.inspect(done);
        footprints.add(footprint);
        report.accept(row(round, timing, footprint));
        if (crashes.contains(round)) {
          subject.run(done, done + perRound / 10);
          done += perRound / 10;
          report.accept("      reopened in " + subject.crash().toMillis() + " ms after kill -9");
          subject.inspect(done);
        }
      }
      subject.finish();
    } catch (AssertionError | KvException e) {
      violations.add(String.valueOf(e.getMessage()));
    }
    violations.addAll(growth(footprints));
    return violations;
  }

  private List<String> growth(List<Footprint> footprints) {
    List<String> growing = new ArrayList<>();
    for (int i = 0; i < Footprint.NAMES.size(); i++) {
      int resource = i;
      long[] used = footprints.stream().mapToLong(each -> each.values()[resource]).toArray();
      long limit = Arrays.stream(used).limit(WINDOW).max().orElse(0) + tolerance.values()[i];
      if (IntStream.rangeClosed(WINDOW, used.length - WINDOW)
          .anyMatch(from -> Arrays.stream(used, from, from + WINDOW).allMatch(n -> n > limit))) {
        growing.add(
            "%s keep growing: %s (expected: <= %s)"
                .formatted(Footprint.NAMES.get(i), Arrays.toString(used), limit));
      }
    }
    return growing;
  }

  private static String row(int round, Timing timing, Footprint used) {
    return ROW.formatted(
        round,
        timing.stepsPerSecond(),
        cell(timing.p50Nanos(), 1000),
        cell(timing.p95Nanos(), 1000),
        cell(timing.p99Nanos(), 1000),
        cell(used.diskBytes(), 1 << 20),
        cell(used.heapBytes(), 1 << 20),
        cell(used.directBytes(), 1 << 20),
        cell(used.mappings(), 1),
        cell(used.threads(), 1),
        cell(used.descriptors(), 1));
  }

  private static String cell(long value, int unit) {
    return value == Footprint.UNKNOWN
        ? "-"
        : String.format(Locale.ROOT, unit == 1 ? "%.0f" : "%.1f", (double) value / unit);
  }
}
