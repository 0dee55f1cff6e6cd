package dev.quoin.kv.internal.call;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Finds the large values that several calls hold, which take their memory only once. Thread-safe.
 */
public final class SharedValues {
  /** A smaller value is about the size of the call that holds it. */
  private static final int MIN_BYTES = 2 << 10;

  /** Guarded by itself. */
  private final IdentityHashMap<Bytes, Integer> holders = new IdentityHashMap<>();

  SharedValues() {}

  /** Returns the value as a list, or an empty list if it is too small to matter. */
  public static List<Bytes> of(Bytes value) {
    return value.length() < MIN_BYTES ? List.of() : List.of(value);
  }

  /** Returns the large values that a request puts. */
  public static List<Bytes> of(Request request) {
    if (request instanceof Request.Put put) {
      return of(put.value());
    }
    List<Bytes> values = new ArrayList<>(0);
    if (request instanceof Request.Batch batch) {
      for (Batch.Write write : batch.batch().writes()) {
        values.addAll(write instanceof Batch.Put put ? of(put.value()) : List.of());
      }
    }
    request.subrequests().forEach(part -> values.addAll(of(part)));
    return values;
  }

  /** Adds a holder of each value, and returns the size of those that had one already. */
  long hold(List<Bytes> values) {
    long shared = 0;
    for (Bytes value : values) {
      synchronized (holders) {
        shared += holders.merge(value, 1, Integer::sum) > 1 ? value.length() : 0;
      }
    }
    return shared;
  }

  /** Removes a holder of each value, and returns the size of those that still have one. */
  long release(List<Bytes> values) {
    long shared = 0;
    for (Bytes value : values) {
      synchronized (holders) {
        Integer left =
            holders.computeIfPresent(value, (same, count) -> count > 1 ? count - 1 : null);
        shared += left == null ? 0 : value.length();
      }
    }
    return shared;
  }
}
