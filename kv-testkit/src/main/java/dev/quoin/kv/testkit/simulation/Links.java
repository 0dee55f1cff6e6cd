package dev.quoin.kv.testkit.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The state of each direction between nodes and clients: cut, lossy or slow. */
final class Links {
  /** The name under which all clients appear here. */
  static final String CLIENTS = "clients";

  private static final Way WELL = new Way(0, 0);
  private static final int PERCENT = 100;
  private static final int MAX_RETRANSMISSION_MILLIS = 5_000;

  /**
   * How a way is.
   *
   * @param lossPercent how many messages get lost
   * @param delayNanos how much longer than usual the others take at most
   */
  private record Way(int lossPercent, long delayNanos) {}

  private final Map<String, Way> ways = new HashMap<>();
  private final List<Runnable> onMend = new ArrayList<>();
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
    List<Runnable> due = List.copyOf(onMend);
    onMend.clear();
    due.forEach(Runnable::run);
  }

  boolean isCut(String from, String to) {
    return way(from, to).lossPercent == PERCENT;
  }

  /** Runs a task when the network heals, as TCP retransmits what a cut has held up. */
  void onMend(Runnable task) {
    onMend.add(task);
  }

  /** Returns how long after healing the data of an abandoned connection arrives. */
  Duration retransmissionDelay() {
    return Duration.ofMillis(random.nextInt(MAX_RETRANSMISSION_MILLIS));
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
