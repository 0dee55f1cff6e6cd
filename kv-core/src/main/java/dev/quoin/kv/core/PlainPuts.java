package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the puts that an engine can be given in one write: those to one keyspace that follow each
 * other and have no condition, so that none needs to know what became of another.
 */
final class PlainPuts {
  /** One write of the engine must not grow without bound. */
  private static final int MAX_BYTES = 1 << 20;

  private PlainPuts() {}

  /** Returns those from {@code first} on, up to one that the keyspace would refuse. */
  static List<Batch.Write> from(List<Request> parts, int first, KeyspaceWrites keyspace) {
    List<Batch.Write> writes = new ArrayList<>(parts.size() - first);
    int bytes = 0;
    for (int i = first; i < parts.size() && bytes < MAX_BYTES; i++) {
      if (!RequestType.isPlainPut(parts.get(i))) {
        break;
      }
      Request.Put put = (Request.Put) parts.get(i);
      if (!put.keyspace().equals(keyspace.name()) || keyspace.isRefused(put.key(), put.value())) {
        break;
      }
      writes.add(new Batch.Put(put.key(), put.value()));
      bytes += put.value().length();
    }
    return writes;
  }
}
