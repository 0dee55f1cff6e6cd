package dev.quoin.kv.testkit.simulation.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The state of each directed link between nodes and clients: cut, lossy or slow. */
public final class Links {
  /** The name that stands for all clients as one end of a link. */
  static final String CLIENTS = "clients";

  private static final LinkState HEALTHY = new LinkState(0, 0);
  private static final int PERCENT = 100;
  private static final int MAX_RETRANSMISSION_MILLIS = 5_000;

  /**
   * The state of one directed link.
   *
   * @param lossPercent the percentage of messages that are dropped
   * @param delayNanos the maximum extra delay of the remaining messages
   */
  private record LinkState(int lossPercent, long delayNanos) {}

  private final Map<String, LinkState> states = new HashMap<>();
  private final List<Runnable> onHeal = new ArrayList<>();
  private final SplittableRandom random;
  private long messages;

  Links(SplittableRandom random) {
    this.random = random;
  }

  public void set(String from, String to, int lossPercent, long delayNanos) {
    states.put(name(from, to), new LinkState(lossPercent, delayNanos));
  }

  void heal() {
    states.clear();
    List<Runnable> due = List.copyOf(onHeal);
    onHeal.clear();
    due.forEach(Runnable::run);
  }

  boolean isCut(String from, String to) {
    return state(from, to).lossPercent == PERCENT;
  }

  /** Runs a task when the network heals, to model TCP retransmission after a cut. */
  void onHeal(Runnable task) {
    onHeal.add(task);
  }

  /** Returns how long after healing the data of an abandoned connection arrives. */
  Duration retransmissionDelay() {
    return Duration.ofMillis(random.nextInt(MAX_RETRANSMISSION_MILLIS));
  }

  /** Returns how many messages were sent, including those that got lost. */
  public long messages() {
    return messages;
  }

  /** Counts the next message, and returns whether it gets lost. */
  boolean loses(String from, String to) {
    messages++;
    int percent = state(from, to).lossPercent;
    return percent > 0 && random.nextInt(PERCENT) < percent;
  }

  /** Returns the extra delay of the next message. */
  long delayNanos(String from, String to) {
    long maxNanos = state(from, to).delayNanos;
    return maxNanos == 0 ? 0 : random.nextLong(maxNanos);
  }

  private LinkState state(String from, String to) {
    return states.getOrDefault(name(from, to), HEALTHY);
  }

  private static String name(String from, String to) {
    return from + ">" + to;
  }
}
