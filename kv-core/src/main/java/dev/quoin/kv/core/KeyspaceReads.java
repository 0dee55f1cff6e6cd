package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.state.EmptyKeyspace;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The read operations on one keyspace of an embedded store. They take no lock. */
final class KeyspaceReads {
  /** The limit of a {@link #getAll} whose result stays in this process. */
  private static final long MAX_RESULT_BYTES = HeapShare.WHOLE.heapBytes() / 2;

  private final EmbeddedStore store;
  private final String name;
  private volatile @Nullable KeyspaceTable table;

  KeyspaceReads(EmbeddedStore store, String name) {
    this.store = store;
    this.name = name;
  }

  private @Nullable KeyspaceTable find() {
    store.checkOpen();
    KeyspaceTable found = table;
    if (found == null || found.isDropped()) {
      found = store.directory.find(name);
      table = found;
    }
    return found;
  }

  @Nullable Entry get(Bytes key) {
    KeyspaceReader reader = reader(key);
    return reader == null ? null : reader.get(key, store.expiries.now());
  }

  /** Like {@link #get}, but returns a response, which includes the expiry. */
  Response.Found found(Bytes key) {
    KeyspaceReader reader = reader(key);
    return reader == null ? Response.Found.NOTHING : reader.found(key, store.expiries.now());
  }

  Response.Lifetime lifetime(Bytes key) {
    KeyspaceReader reader = reader(key);
    return reader == null ? Response.Lifetime.NOTHING : reader.lifetime(key, store.expiries.now());
  }

  /** Validates a key and returns the keyspace's reader, or null if the keyspace does not exist. */
  private @Nullable KeyspaceReader reader(Bytes key) {
    KeyspaceTable keyspace = find();
    if (keyspace == null) {
      EmptyKeyspace.checkKey(name, key);
      return null;
    }
    KeyspaceLimits.checkKey(keyspace.route(), key);
    return keyspace.reader();
  }

  List<Entry> getAll(Collection<Bytes> keys, Deadline deadline) {
    KeyspaceTable keyspace = find();
    for (Bytes key : keys) {
      if (keyspace == null) {
        EmptyKeyspace.checkKey(name, key);
      } else {
        KeyspaceLimits.checkKey(keyspace.route(), key);
      }
    }
    if (keyspace == null || keys.isEmpty()) {
      return List.of();
    }
    return keyspace
        .reader()
        .getAll(
            keys, MAX_RESULT_BYTES, ReadMeter.NONE, store.expiries.now(), deadlineCheck(deadline));
  }

  Page scan(Scan scan, Deadline deadline) {
    KeyspaceTable keyspace = find();
    return keyspace == null
        ? new Page(List.of(), null)
        : keyspace.reader().page(scan, store.expiries.now(), deadlineCheck(deadline));
  }

  long count(KeyRange range, Deadline deadline) {
    KeyspaceTable keyspace = find();
    return keyspace == null
        ? 0
        : keyspace.reader().count(range, store.expiries.now(), deadlineCheck(deadline));
  }

  /** Executes a read request. For a scan, returns the first page. */
  Response execute(Request request, Deadline deadline) {
    KeyspaceTable keyspace = find();
    if (keyspace == null) {
      return EmptyKeyspace.respond(request);
    }
    try (var memory = EmbeddedStore.WORKING_MEMORY.reserve(deadline.remainingNanos())) {
      return Query.of(keyspace.route(), request)
          .metered((entries, bytes) -> memory.growTo(bytes))
          .execute(keyspace.reader(), store.expiries.now(), deadlineCheck(deadline));
    }
  }

  private static Runnable deadlineCheck(Deadline deadline) {
    return () -> deadline.check(Outcome.NOT_APPLIED);
  }
}
