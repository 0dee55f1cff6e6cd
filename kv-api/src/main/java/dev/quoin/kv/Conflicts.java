package dev.quoin.kv;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits how long an update of a map view retries after conflicts. Time counts only while no update
 * of the key succeeds in this process: threads that lose to each other all get their turn, however
 * many there are. An instance serves one update.
 */
final class Conflicts implements AutoCloseable {
  private record Key(String keyspace, Bytes key) {}

  /** The updates of one key that are retrying, and since when none has succeeded. */
  private record Losers(int count, long sinceNanos) {}

  private static final Map<Key, Losers> LOSERS = new ConcurrentHashMap<>();

  private final Keyspace keyspace;
  private final Key key;
  private boolean isRetrying;
  private long firstConflictNanos;

  Conflicts(Keyspace keyspace, Bytes key) {
    this.keyspace = keyspace;
    this.key = new Key(keyspace.name(), key);
  }

  void recordSuccess() {
    LOSERS.computeIfPresent(key, (same, losers) -> new Losers(losers.count, System.nanoTime()));
  }

  /** Throws {@code CONFLICT} if the update must not be tried again. */
  void recordConflict() {
    long now = System.nanoTime();
    if (!isRetrying) {
      LOSERS.merge(
          key,
          new Losers(1, now),
          (others, own) -> new Losers(others.count + 1, others.sinceNanos));
      isRetrying = true;
      firstConflictNanos = now;
    }
    long nanos =
        Math.min(
            now - firstConflictNanos, now - Objects.requireNonNull(LOSERS.get(key)).sinceNanos);
    if (Duration.ofNanos(nanos).compareTo(keyspace.timeout()) >= 0) {
      throw KvException.notApplied(
          ErrorCode.CONFLICT,
          "keyspace %s, key %s: concurrent writes conflicted with every attempt until the update timed out; try again, or use a longer timeout"
              .formatted(key.keyspace, key.key));
    }
  }

  @Override
  public void close() {
    if (isRetrying) {
      LOSERS.computeIfPresent(
          key,
          (same, losers) ->
              losers.count == 1 ? null : new Losers(losers.count - 1, losers.sinceNanos));
    }
  }
}
