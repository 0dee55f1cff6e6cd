package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds puts that can be combined into one engine write: consecutive unconditional puts to one
 * keyspace, none of which depends on the result of another.
 */
final class PlainPuts {
  /** The total size of values at which no further put is added. */
  private static final int MAX_BYTES = 1 << 20;

  private PlainPuts() {}

  /** Returns the run of plain puts that starts at {@code first} and ends before any invalid one. */
  static List<Batch.Write> from(List<Request> parts, int first, KeyspaceWrites keyspace) {
    List<Batch.Write> writes = new ArrayList<>(parts.size() - first);
    int bytes = 0;
    for (int i = first; i < parts.size() && bytes < MAX_BYTES; i++) {
      if (!RequestType.isPlainPut(parts.get(i))) {
        break;
      }
      Request.Put put = (Request.Put) parts.get(i);
      if (!put.keyspace().equals(keyspace.name()) || keyspace.isInvalid(put.key(), put.value())) {
        break;
      }
      writes.add(new Batch.Put(put.key(), put.value()));
      bytes += put.value().length();
    }
    return writes;
  }
}
