package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a {@link Commit}, on their way to the engine and to those who follow the store's
 * writes: watches, evictors and the sweeper. Not thread-safe.
 */
final class StagedChanges {
  /** A change of one record of the engine. The head of a deletion is null. */
  private record Mutation(Table table, Bytes key, @Nullable Bytes head, Bytes value) {
    void addTo(WriteBatch batch) {
      if (head == null) {
        batch.delete(table, key);
      } else {
        batch.put(table, key, head, value);
      }
    }

    void writeTo(StorageEngine engine, Durability durability) {
      if (head == null) {
        engine.delete(table, key, durability);
      } else {
        engine.put(table, key, head, value, durability);
      }
    }
  }

  /** The changes of one keyspace. Parts form a list, which is traversed without allocating. */
  private static final class Part {
    final KeyspaceTable keyspace;
    final @Nullable Part next;
    @Nullable List<Bytes> removed;
    int puts;
    long putBytes;

    Part(KeyspaceTable keyspace, @Nullable Part next) {
      this.keyspace = keyspace;
      this.next = next;
    }
  }

  private final EmbeddedStore store;
  private @Nullable WriteBatch batch;
  private WriteFeed.@Nullable Write feedWrite;
  private @Nullable Part parts;
  private int puts;

  private boolean isOneRecord;
  private @Nullable Mutation only;

  /** The changes of the expiry index before the first put of an entry. */
  private @Nullable List<Mutation> indexChanges;

  private int indexPuts;
  private long earliestDueMillis = Long.MAX_VALUE;
  private boolean hasReachedEngine;
  private boolean mayBeInEngine;
  private boolean isWritten;

  StagedChanges(EmbeddedStore store) {
    this.store = store;
  }

  /**
   * Declares that at most one entry will change, which the engine writes faster without a batch.
   */
  void expectOneRecord() {
    isOneRecord = true;
  }

  WriteBatch batch() {
    if (batch == null) {
      batch = store.batches.acquire();
    }
    return batch;
  }

  /** Returns the number of entries that were put. */
  int puts() {
    return puts;
  }

  /** Returns whether the engine was asked to write, so that a failure may have had an effect. */
  boolean hasReachedEngine() {
    return hasReachedEngine;
  }

  /** Returns false if nothing was staged, or if the engine has certainly rejected it. */
  boolean mayBeInEngine() {
    return mayBeInEngine;
  }

  /** Returns the key that was deleted last in a keyspace, or null if none was. */
  @Nullable Bytes lastRemoved(KeyspaceTable keyspace) {
    List<Bytes> removed = part(keyspace).removed;
    return removed == null ? null : removed.getLast();
  }

  private Part part(KeyspaceTable keyspace) {
    for (Part part = parts; part != null; part = part.next) {
      if (part.keyspace.equals(keyspace)) {
        return part;
      }
    }
    parts = new Part(keyspace, parts);
    return parts;
  }

  private WriteFeed.@Nullable Write feedWrite() {
    if (feedWrite == null) {
      feedWrite = store.feed.begin();
    }
    return feedWrite;
  }

  void put(KeyspaceTable keyspace, Bytes key, Bytes value, ValueHeader header) {
    Evictions.checkEvictable(keyspace);
    Part part = part(keyspace);
    puts++;
    part.puts++;
    part.putBytes += (long) key.length() + value.length();
    Bytes head = header.encode(key, value);
    WriteFeed.Write feed = feedWrite();
    if (feed != null) {
      feed.put(keyspace, key, value, header);
    }
    if (isOneRecord) {
      only = new Mutation(keyspace.table(), key, head, value);
    } else {
      batch().put(keyspace.table(), key, head, value);
    }
  }

  /**
   * Deletes an entry at the hybrid time {@code now}.
   *
   * @param isStored whether the key is known to be in the engine
   */
  void remove(KeyspaceTable keyspace, Bytes key, boolean isStored, long now) {
    WriteFeed.Write feed = feedWrite();
    if (feed != null && (isOneRecord || isStored || exists(keyspace, key, feed))) {
      feed.remove(keyspace, key, now);
    }
    delete(keyspace, key);
  }

  /** Returns whether a deletion has an effect, which batches and transactions do not check. */
  private boolean exists(KeyspaceTable keyspace, Bytes key, WriteFeed.Write feed) {
    try {
      return feed.leavesEntry(keyspace, key)
          .orElseGet(() -> store.engine.get(keyspace.table(), key) != null);
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        return true;
      }
      throw e;
    }
  }

  /** Deletes an entry that has expired. */
  void expire(KeyspaceTable keyspace, Bytes key) {
    WriteFeed.Write feed = feedWrite();
    if (feed != null) {
      feed.expire(keyspace, key);
    }
    delete(keyspace, key);
  }

  private void delete(KeyspaceTable keyspace, Bytes key) {
    if (isOneRecord) {
      only = new Mutation(keyspace.table(), key, null, Bytes.EMPTY);
      return;
    }
    batch().delete(keyspace.table(), key);
    Part part = part(keyspace);
    if (part.removed == null) {
      part.removed = new ArrayList<>();
    }
    part.removed.add(key);
  }

  void putInIndex(Bytes key, Bytes value, ValueHeader header) {
    changeIndex(new Mutation(store.expiries.index(), key, header.encode(key, value), value));
    indexPuts++;
    if (ExpiryIndex.isTimed(key)) {
      earliestDueMillis = Math.min(earliestDueMillis, ExpiryIndex.notBefore(key));
    }
  }

  void removeFromIndex(Bytes key) {
    changeIndex(new Mutation(store.expiries.index(), key, null, Bytes.EMPTY));
  }

  private void changeIndex(Mutation change) {
    change.addTo(batch());
    if (puts == 0) {
      if (indexChanges == null) {
        indexChanges = new ArrayList<>();
      }
      indexChanges.add(change);
    }
  }

  void write(Durability durability) {
    writeToEngine(durability);
    isWritten = true;
  }

  /** Writes again, without the puts of entries, their index records and the session records. */
  void writeAllButPuts(Durability durability) {
    WriteBatch rest = batch();
    rest.clear();
    for (Part part = parts; part != null; part = part.next) {
      Table table = part.keyspace.table();
      if (part.removed != null) {
        part.removed.forEach(key -> rest.delete(table, key));
      }
    }
    if (indexChanges != null) {
      indexChanges.forEach(change -> change.addTo(rest));
    }
    writeToEngine(durability);
    isWritten = puts == 0;
  }

  private void writeToEngine(Durability durability) {
    hasReachedEngine = true;
    boolean hadEffect = mayBeInEngine;
    try {
      if (only != null) {
        mayBeInEngine = true;
        only.writeTo(store.engine, durability);
      } else if (batch != null && batch.count() > 0) {
        mayBeInEngine = true;
        store.engine.write(batch, durability);
      }
    } catch (KvException e) {
      mayBeInEngine = hadEffect || e.outcome() != Outcome.NOT_APPLIED;
      throw e;
    }
  }

  /**
   * Reports what may have been written, and releases the batch. Call before unlocking the keys.
   *
   * @param ticket watches get the changes once this is synced
   */
  void end(long ticket) {
    if (hasReachedEngine) {
      report(ticket);
    } else if (feedWrite != null) {
      feedWrite.cancel();
    }
    if (batch != null) {
      store.batches.release(batch);
    }
  }

  private void report(long ticket) {
    for (Part part = parts; part != null; part = part.next) {
      if (part.puts > 0) {
        store.evictions.written(part.keyspace, part.puts, part.putBytes);
      }
    }
    if (indexPuts > 0) {
      store.expiries.added(indexPuts, earliestDueMillis);
    }
    if (feedWrite != null) {
      feedWrite.end(isWritten, ticket);
    }
  }
}
