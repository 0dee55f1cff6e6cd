package dev.quoin.kv.consensus.replica;

import java.time.Duration;

/**
 * The bounds of one replica. Immutable.
 *
 * @param commands how many commands may be waiting or under way at once
 * @param commandBytes how many bytes they may have together
 * @param entriesInFlight how many entries are proposed before one of them is committed; what comes
 *     meanwhile is combined into the next
 * @param reads how many reads may wait at once
 * @param queuedBytes how much of what is committed and not applied is kept in memory; the rest is
 *     read from the log again
 * @param syncInterval how long the engine goes without a sync while entries are applied: what the
 *     log keeps, and what a restart has to apply again
 * @param syncBytes after how many bytes of entries it is synced earlier
 * @param sessionIdle how long a session lives that makes no write
 * @param sessions how many sessions there may be
 */
public record ReplicaOptions(
    int commands,
    long commandBytes,
    int entriesInFlight,
    int reads,
    long queuedBytes,
    Duration syncInterval,
    long syncBytes,
    Duration sessionIdle,
    int sessions) {
  private static final ReplicaOptions DEFAULTS =
      new ReplicaOptions(
          16_384,
          64L << 20,
          1,
          16_384,
          8L << 20,
          Duration.ofSeconds(1),
          32L << 20,
          Duration.ofHours(1),
          1 << 16);

  /** Refuses what makes no sense with an IllegalArgumentException. */
  public ReplicaOptions {
    positive("commands", commands);
    positive("commandBytes", commandBytes);
    positive("entriesInFlight", entriesInFlight);
    positive("reads", reads);
    positive("queuedBytes", queuedBytes);
    positive("syncInterval", syncInterval.toNanos());
    positive("syncBytes", syncBytes);
    positive("sessionIdle", sessionIdle.toNanos());
    positive("sessions", sessions);
  }

  /** Returns the bounds unless told otherwise. */
  public static ReplicaOptions defaults() {
    return DEFAULTS;
  }

  /**
   * Returns the same bounds but for sessions: how long they may be idle, and how many there are.
   */
  public ReplicaOptions sessions(Duration idle, int most) {
    return new ReplicaOptions(
        commands,
        commandBytes,
        entriesInFlight,
        reads,
        queuedBytes,
        syncInterval,
        syncBytes,
        idle,
        most);
  }

  private static void positive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }
}
