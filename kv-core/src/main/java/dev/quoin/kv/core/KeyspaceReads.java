package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.core.operation.EmptyKeyspace;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Snapshot;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The read operations of an embedded store. A read takes no lock, unless it meets an expiry that a
 * write in flight may precede; see {@link ExpiryOrder}.
 */
final class KeyspaceReads {
  /** The limit of a {@link #getAll} whose result stays in this process. */
  private static final long MAX_RESULT_BYTES = Share.EMBEDDED_GET_ALL.ofHeap();

  /** How often a read of several keys runs without locks before it stops the writers. */
  private static final int OPTIMISTIC_ATTEMPTS = 3;

  /** A read that may run more than once. */
  private interface Read<T> {
    T at(KeyspaceReader reader, long now);
  }

  /** The latest end among the entries that a read has omitted, or 0. */
  private static final class LastEnd implements LongConsumer {
    long millis;

    @Override
    public void accept(long endMillis) {
      millis = Math.max(millis, endMillis);
    }
  }

  private final EmbeddedStore store;

  KeyspaceReads(EmbeddedStore store) {
    this.store = store;
  }

  private @Nullable KeyspaceTable find(String name) {
    store.checkOpen();
    return store.directory.findChecked(name);
  }

  /** Returns an entry, waiting up to {@code nanos} for writes that precede its expiry. */
  @Nullable Entry get(String name, Bytes key, long nanos) {
    KeyspaceReader reader = reader(name, key);
    Bytes stored = reader == null ? null : VerifiedLookup.get(store.engine, reader.table(), key);
    if (stored == null) {
      return null;
    }
    Entry entry = ValueHeader.read(name, key, stored);
    // The expiry of a leased entry is negative, so the second lookup resolves its lease.
    return hasPassed(ValueHeader.expiresAtMillis(stored)) ? found(name, key, nanos).entry() : entry;
  }

  /** Like {@link #get}, but returns a response, which includes the expiry. */
  Response.Found found(String name, Bytes key, long nanos) {
    KeyspaceReader reader = reader(name, key);
    if (reader == null) {
      return Response.Found.NOTHING;
    }
    Response.Found found = reader.found(key, KeyspaceReader.NOTHING_EXPIRES);
    return hasExpired(found)
        ? confirmExpiry(reader, key, found, Deadline.after(store.clock, nanos))
        : found;
  }

  /** Returns nothing if an entry is unchanged once its expiry is settled, or else its successor. */
  private Response.Found confirmExpiry(
      KeyspaceReader reader, Bytes key, Response.Found first, Deadline deadline) {
    Response.Found expired = first;
    while (true) {
      store.expiryOrder.awaitSettled(expired.expiresAtMillis(), deadline);
      Response.Found found = reader.found(key, KeyspaceReader.NOTHING_EXPIRES);
      if (found.equals(expired)) {
        return Response.Found.NOTHING;
      } else if (!hasExpired(found)) {
        return found;
      }
      deadline.check(Outcome.NOT_APPLIED);
      expired = found;
    }
  }

  private boolean hasExpired(Response.Found found) {
    return found.entry() != null && hasPassed(found.expiresAtMillis());
  }

  private boolean hasPassed(long endMillis) {
    return endMillis != ValueHeader.NEVER
        && endMillis <= HybridLogicalClock.millis(store.expiries.now());
  }

  /** Validates a key and returns the keyspace's reader, or null if the keyspace does not exist. */
  private @Nullable KeyspaceReader reader(String name, Bytes key) {
    KeyspaceTable keyspace = find(name);
    if (keyspace == null) {
      Arguments.checkKey(name, key, store.options.keyLimitBytes());
      return null;
    }
    KeyspaceLimits.checkKey(keyspace.route(), key);
    return keyspace.reader();
  }

  List<Entry> getAll(String name, Collection<Bytes> keys, Deadline deadline) {
    KeyspaceTable keyspace = find(name);
    for (Bytes key : keys) {
      if (keyspace == null) {
        Arguments.checkKey(name, key, store.options.keyLimitBytes());
      } else {
        KeyspaceLimits.checkKey(keyspace.route(), key);
      }
    }
    if (keyspace == null || keys.isEmpty()) {
      return List.of();
    }
    return readMany(
        keyspace,
        deadline,
        (reader, now) ->
            reader.getAll(keys, MAX_RESULT_BYTES, ReadMeter.NONE, now, deadlineCheck(deadline)));
  }

  Page scan(String name, Scan scan, ScannedExpiries expiries, Deadline deadline) {
    KeyspaceTable keyspace = find(name);
    return keyspace == null
        ? new Page(List.of(), null)
        : readMany(
            keyspace,
            deadline,
            (reader, now) -> reader.page(scan, expiries, now, deadlineCheck(deadline)));
  }

  long count(String name, KeyRange range, Deadline deadline) {
    KeyspaceTable keyspace = find(name);
    return keyspace == null
        ? 0
        : readMany(
            keyspace, deadline, (reader, now) -> reader.count(range, now, deadlineCheck(deadline)));
  }

  /** Executes a read request. For a scan, returns the first page. */
  Response execute(Request request, Deadline deadline) {
    KeyspaceTable keyspace = find(String.valueOf(request.keyspace()));
    if (keyspace == null) {
      return EmptyKeyspace.respond(request, store.options.keyLimitBytes());
    }
    Query query = Query.of(keyspace.route(), request);
    Read<Response> read =
        (reader, now) -> {
          // Released after each attempt, because a writer that this read awaits may need the
          // memory.
          try (var memory = EmbeddedStore.WORKING_MEMORY.reserve(deadline.remainingNanos())) {
            return query
                .metered((entries, bytes) -> memory.growTo(bytes))
                .execute(reader, now, deadlineCheck(deadline));
          }
        };
    List<Bytes> keys = query.keys();
    return keys != null && keys.size() == 1
        ? readOne(keyspace, keys.get(0), deadline, read)
        : readMany(keyspace, deadline, read);
  }

  /** Reads one key without a snapshot, which on some engines costs far more than a lookup. */
  private <T> T readOne(KeyspaceTable keyspace, Bytes key, Deadline deadline, Read<T> read) {
    while (true) {
      LastEnd omitted = new LastEnd();
      T result = read.at(keyspace.reader().reporting(omitted), store.expiries.now());
      if (omitted.millis == 0
          || get(keyspace.route().name(), key, deadline.remainingNanos()) == null) {
        return result;
      }
      deadline.check(Outcome.NOT_APPLIED);
    }
  }

  /** Reads entries and their leases from one snapshot, at one instant. */
  private <T> T readMany(KeyspaceTable keyspace, Deadline deadline, Read<T> read) {
    T result = store.expiries.isInUse() ? null : tryWithoutExpiries(keyspace, read);
    for (int attempt = 0; result == null; attempt++) {
      result =
          attempt < OPTIMISTIC_ATTEMPTS
              ? tryUnlocked(keyspace, read, attempt == 0, deadline)
              : readLocked(keyspace, read, deadline);
    }
    return result;
  }

  /** Returns null if the store's first expiry was set during the read. */
  private <T> @Nullable T tryWithoutExpiries(KeyspaceTable keyspace, Read<T> read) {
    T result = read.at(keyspace.reader(), KeyspaceReader.NOTHING_EXPIRES);
    return store.expiries.isInUse() ? null : result;
  }

  /**
   * Returns null if the state that was read may lack a write that precedes an expiry which the read
   * has met.
   */
  private <T> @Nullable T tryUnlocked(
      KeyspaceTable keyspace, Read<T> read, boolean isFirst, Deadline deadline) {
    HybridLogicalClock time = store.revisions.time();
    long lateWrites = store.expiryOrder.lateWrites();
    // The state has every write that precedes an expiry up to the first of these times. Up to the
    // second, it lacks only late writes.
    long settledMillis = store.expiryOrder.settledMillis();
    long beganMillis = HybridLogicalClock.millis(time.last());
    LastEnd omitted = new LastEnd();
    Optional<T> result =
        store.engine.readConsistently(state -> {
          long now = time.last();
          // Starting over when the clock has just ticked is cheaper than a second pass.
          return isFirst && HybridLogicalClock.millis(now) > beganMillis
              ? Optional.empty()
              : Optional.of(read.at(keyspace.reader().in(state, now).reporting(omitted), now));
        });
    checkNotDropped(keyspace);
    if (omitted.millis > settledMillis) {
      store.expiryOrder.awaitSettled(omitted.millis, deadline);
      if (omitted.millis > beganMillis || store.expiryOrder.lateWrites() != lateWrites) {
        return null;
      }
    }
    return result.orElse(null);
  }

  /** Reads from a snapshot that is taken while no write is in flight. */
  private <T> T readLocked(KeyspaceTable keyspace, Read<T> read, Deadline deadline) {
    long now;
    Snapshot snapshot;
    store.locks.lock(store.locks.all(), deadline);
    try {
      now = store.expiries.now();
      snapshot = store.engine.snapshot();
    } finally {
      store.locks.unlock(store.locks.all());
    }
    try (snapshot) {
      T result = read.at(keyspace.reader().in(snapshot, now), now);
      checkNotDropped(keyspace);
      return result;
    }
  }

  /** An engine's snapshot is not required to retain a dropped table. */
  private void checkNotDropped(KeyspaceTable keyspace) {
    if (keyspace.isDropped()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "keyspace " + keyspace.route().name() + " was dropped");
    }
  }

  private static Runnable deadlineCheck(Deadline deadline) {
    return () -> deadline.check(Outcome.NOT_APPLIED);
  }
}
