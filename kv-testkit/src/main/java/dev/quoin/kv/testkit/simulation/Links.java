package dev.quoin.kv.testkit.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** The ways between nodes, each direction for itself: cut, losing messages, or slow. */
final class Links {
  private static final Way WELL = new Way(0, 0);
  private static final int PERCENT = 100;

  /**
   * How a way is.
   *
   * @param lossPercent how many messages get lost
   * @param delayNanos how much longer than usual the others take at most
   */
  private record Way(int lossPercent, long delayNanos) {}

  private final Map<String, Way> ways = new HashMap<>();
  private final SplittableRandom random;
  private long messages;

  Links(SplittableRandom random) {
    this.random = random;
  }

  void set(String from, String to, int lossPercent, long delayNanos) {
    ways.put(name(from, to), new Way(lossPercent, delayNanos));
  }

  void mend() {
    ways.clear();
  }

  /** Returns how many messages were sent, including those that got lost. */
  long messages() {
    return messages;
  }

  /** Counts the next message, and returns whether it gets lost. */
  boolean loses(String from, String to) {
    messages++;
    int percent = way(from, to).lossPercent;
    return percent > 0 && random.nextInt(PERCENT) < percent;
  }

  /** Returns how much longer than usual the next message takes. */
  long delayNanos(String from, String to) {
    long most = way(from, to).delayNanos;
    return most == 0 ? 0 : random.nextLong(most);
  }

  private Way way(String from, String to) {
    return ways.getOrDefault(name(from, to), WELL);
  }

  private static String name(String from, String to) {
    return from + ">" + to;
  }
}
