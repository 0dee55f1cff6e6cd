package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.api.internal.DurableCalls;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one operation, with the reads on which they depend. Nothing reaches the store or
 * the caller's transaction before the operation has passed all its checks. Not thread-safe.
 *
 * <p>An insert nearly always finds its key and its unique values free, and the list of indexes as
 * it was before. A <em>guessing</em> draft therefore does not read what its operation expects, but
 * makes it a condition of the commit. That saves a round trip.
 */
final class Draft {
  private final Kv kv;
  private final DurableCalls<Keyspace, Bytes, Entry> durable;
  private final String keyspace;
  private final RecordReads reads;
  private final boolean guesses;
  private final Set<Bytes> unread = new LinkedHashSet<>();

  /** The entries that were read or guessed, on which the commit depends. Null means absent. */
  private final Map<Bytes, @Nullable Entry> known = new LinkedHashMap<>();

  /** Null stands for a delete. */
  private final Map<Bytes, @Nullable Bytes> writes = new LinkedHashMap<>();

  private boolean hasGuessedEntry;

  /** The key without whose entry the operation has nothing to do, if there is one. */
  private @Nullable Bytes needed;

  /** Whether that entry was found absent, and this is known to be durable. */
  private boolean lacksNeeded;

  private Draft(StoreContext context, RecordReads reads, boolean guesses) {
    this.kv = context.kv();
    this.durable = StoreKeyspace.durable(context.keyspace());
    this.keyspace = context.keyspace().name();
    this.reads = reads;
    this.guesses = guesses;
  }

  static Draft guessing(StoreContext context) {
    return new Draft(context, context.reads(), true);
  }

  static Draft reading(StoreContext context, RecordReads reads) {
    return new Draft(context, reads, false);
  }

  RecordReads reads() {
    return reads;
  }

  /** Returns whether the draft has taken an entry for stored without reading it. */
  boolean hasGuessedEntry() {
    return hasGuessedEntry;
  }

  /** Includes a key in the next read. */
  void prefetch(Bytes key) {
    if (!known.containsKey(key)) {
      unread.add(key);
    }
  }

  /** Says which entry a key probably has; null means none. */
  void expect(Bytes key, @Nullable Entry entry) {
    if (guesses && !known.containsKey(key) && !unread.contains(key)) {
      known.put(key, entry);
      hasGuessedEntry |= entry != null;
    } else {
      prefetch(key);
    }
  }

  /**
   * Says that the operation has nothing to do unless a key has an entry. If it has none, the read
   * then also does the waiting of {@link #commit}, which saves a client a round trip.
   */
  void needs(Bytes key) {
    needed = guesses ? key : null;
  }

  /** Returns an entry as it was before this draft's writes. */
  @Nullable Entry stored(Bytes key) {
    if (!known.containsKey(key)) {
      unread.add(key);
      Map<Bytes, Entry> found = read(List.copyOf(unread));
      unread.forEach(each -> known.put(each, found.get(each)));
      unread.clear();
    }
    return known.get(key);
  }

  private Map<Bytes, Entry> read(List<Bytes> keys) {
    Bytes decisive = needed;
    if (decisive == null || !unread.contains(decisive)) {
      return reads.getAll(keys);
    }
    try {
      Map<Bytes, Entry> found = durable.getAllToWrite(keys, decisive, DurableCalls.Ends.IF_ABSENT);
      lacksNeeded = !found.containsKey(decisive);
      return found;
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE) {
        throw e;
      }
      return reads.getAll(keys);
    }
  }

  /** Returns a value as this draft leaves it. */
  @Nullable Bytes get(Bytes key) {
    if (writes.containsKey(key)) {
      return writes.get(key);
    }
    Entry entry = stored(key);
    return entry == null ? null : entry.value();
  }

  /** Removes a read on which no write depends, so that it cannot conflict. */
  void forget(Bytes key) {
    known.remove(key);
  }

  /** Adds a read that the caller has made; null means that the key was absent. */
  void know(Bytes key, @Nullable Entry entry) {
    known.put(key, entry);
  }

  void put(Bytes key, Bytes value) {
    writes.put(key, value);
  }

  void delete(Bytes key) {
    writes.put(key, null);
  }

  /** Returns whether this draft puts or deletes a key. */
  boolean writes(Bytes key) {
    return writes.containsKey(key);
  }

  int writeCount() {
    return writes.size();
  }

  /**
   * Sends the writes in one request, or without any waits until the reads are durable. Returns
   * false if a read or a guess does not hold.
   */
  boolean commit() {
    if (writes.isEmpty()) {
      if (!lacksNeeded) {
        durable.awaitDurable(known.keySet());
      }
      return true;
    }
    TransactionRequest.Builder request = TransactionRequest.builder();
    known.forEach((key, entry) -> {
      if (entry == null) {
        request.ifAbsent(keyspace, key);
      } else {
        request.ifVersion(keyspace, key, entry.version());
      }
    });
    writes.forEach((key, value) ->
        request.then(
            value == null ? Operation.delete(keyspace, key) : Operation.put(keyspace, key, value)));
    return kv.transact(request.build()).succeeded();
  }

  /** Waits until the reads are durable, because an exception of the application may reveal them. */
  void awaitDurableBefore(RuntimeException thrown) {
    if (!known.isEmpty()) {
      durable.awaitDurableBefore(thrown, known.keySet());
    }
  }

  /**
   * Adds the writes to the transaction from which this draft has read. Threads may share a
   * transaction, so this returns false if another has changed one of those entries meanwhile. The
   * transaction remembers its reads, so the monitor is not held during I/O.
   */
  boolean addTo(Transaction tx) {
    synchronized (tx) {
      for (Bytes key : known.keySet()) {
        if (!Objects.equals(known.get(key), tx.get(keyspace, key).orElse(null))) {
          return false;
        }
      }
      writes.forEach((key, value) -> {
        if (value == null) {
          tx.delete(keyspace, key);
        } else {
          tx.put(keyspace, key, value);
        }
      });
      return true;
    }
  }
}
