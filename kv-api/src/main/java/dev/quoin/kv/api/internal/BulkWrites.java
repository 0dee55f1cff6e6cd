package dev.quoin.kv.api.internal;

import java.util.function.Function;

/**
 * A keyspace that lets a bulk call wait for the disk once, instead of after each of its writes. It
 * serves calls that cannot use a batch, because they run the application's code between the writes.
 *
 * @param <K> the type of the keyspace, which this package cannot name without a cycle
 */
public interface BulkWrites<K> {
  /**
   * Runs {@code writes} on a view of this keyspace, which only the calling thread may use. They are
   * durable when this method returns or throws, unless it is the sync that has failed.
   */
  <T> T inBulk(Function<K, T> writes);

  /** Calls {@link #inBulk} if the keyspace has it, and otherwise passes the keyspace itself. */
  @SuppressWarnings("unchecked") // A keyspace implements this only for its own type.
  static <K, T> T run(K keyspace, Function<K, T> writes) {
    return keyspace instanceof BulkWrites<?> own
        ? ((BulkWrites<K>) own).inBulk(writes)
        : writes.apply(keyspace);
  }
}
