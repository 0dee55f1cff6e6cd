package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.time.Duration;

/**
 * The limits of one replica. Immutable.
 *
 * @param commands the maximum number of commands that are queued or in flight
 * @param commandBytes the maximum total size of those commands
 * @param entriesInFlight the maximum number of uncommitted proposals; further commands are batched
 *     into the next entry
 * @param reads the maximum number of waiting reads
 * @param queuedBytes the memory for committed, unapplied entries; the rest are reread from the log
 * @param syncInterval the time between engine syncs while entries are applied, which bounds how
 *     much the log retains and a restart replays
 * @param syncBytes the size of applied entries that triggers an earlier sync
 * @param sessionIdle how long a session lives without a write
 * @param sessions the maximum number of sessions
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
  /** Throws IllegalArgumentException if a value is not positive. */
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

  public static ReplicaOptions defaults() {
    return defaults(HeapShare.WHOLE);
  }

  public static ReplicaOptions defaults(HeapShare heap) {
    return new ReplicaOptions(
        16_384,
        64L << 20,
        1,
        16_384,
        Share.REPLICA_UNAPPLIED_ENTRIES.of(heap),
        Duration.ofSeconds(1),
        32L << 20,
        Duration.ofHours(1),
        1 << 16);
  }

  /** Returns a copy with the given session idle timeout and maximum number of sessions. */
  public ReplicaOptions sessions(Duration idle, int max) {
    return new ReplicaOptions(
        commands,
        commandBytes,
        entriesInFlight,
        reads,
        queuedBytes,
        syncInterval,
        syncBytes,
        idle,
        max);
  }

  private static void positive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }
}
