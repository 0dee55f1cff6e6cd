package dev.quoin.kv.bench.contender;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An open store in the engine benchmark, with a fixed directory and durability.
 *
 * <p>Keys and values are passed in the types of the store's native API. {@link #key} and {@link
 * #value} convert them outside the timed section, so that no store pays for a conversion. Every
 * value read is copied to the heap and passed to a sink, so that no store gains by leaving the
 * bytes untouched. All methods except {@link #close} are thread-safe.
 */
public interface Contender extends AutoCloseable {
  @FunctionalInterface
  interface ValueSink {
    /** Accepts {@code length} bytes of {@code array}, which must not change afterwards. */
    void value(byte[] array, int offset, int length);

    /** Accepts a whole array unless it is null, and returns whether it did. */
    default boolean offer(byte @Nullable [] value) {
      if (value != null) {
        value(value, 0, value.length);
      }
      return value != null;
    }
  }

  /** Receives the entries of a scan. The arrays must not change afterwards. */
  @FunctionalInterface
  interface EntrySink {
    void entry(byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length);

    default void entry(byte[] key, byte[] value) {
      entry(key, 0, key.length, value, 0, value.length);
    }
  }

  /** Converts a key to the store's native type, taking ownership of the array. */
  default Object key(byte[] key) {
    return key;
  }

  /** Converts a value to the store's native type, taking ownership of the array. */
  default Object value(byte[] value) {
    return value;
  }

  /**
   * Like {@link #value(byte[])}, for an entry that expires after the run if the store supports
   * that.
   */
  default Object value(byte[] value, boolean expires) {
    return value(value);
  }

  /** Writes one value with the durability that the store was opened with. */
  void put(Object key, Object value) throws IOException;

  /** Deletes one key with the same durability. */
  void delete(Object key) throws IOException;

  /** Passes the key's value to the sink, and returns whether the key exists. */
  boolean get(Object key, ValueSink sink);

  /**
   * Passes the values of the keys that exist to the sink, in order. By default, each key is read at
   * its own moment.
   */
  default void getAll(List<Object> keys, ValueSink sink) {
    for (Object key : keys) {
      var _ = get(key, sink);
    }
  }

  /** Writes all entries with the store's durability, atomically if the store supports it. */
  void batch(List<Object> keys, List<Object> values) throws IOException;

  /** Visits every entry, in key order if the store is ordered. */
  void scan(boolean reverse, EntrySink sink);

  /** Visits at most {@code limit} entries from a key on. Called only on an ordered store. */
  void scan(Object from, int limit, EntrySink sink);

  /** Makes all earlier writes durable. Returns false if the store does not support this. */
  boolean sync() throws IOException;

  /** Runs compaction, or the store's equivalent, to completion. */
  void settle() throws IOException;

  /** Returns the index's memory use in bytes per key, or NaN if the store does not report it. */
  default double indexBytesPerKey() {
    return Double.NaN;
  }

  @Override
  void close() throws IOException;
}
