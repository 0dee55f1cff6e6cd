package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LenientCursor;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operation's view of one keyspace of an embedded store, while its keys are locked. Changes go
 * into a batch and are not visible through this view. An operation with a single change can go
 * without a batch and write directly to the engine, which is faster.
 */
final class LockedView implements WriteView {
  private final EmbeddedStore store;
  private final KeyspaceTable keyspace;
  private final Durability durability;
  private final @Nullable WriteBatch batch;
  private final List<Bytes> removed = new ArrayList<>(0);
  private @Nullable Bytes missing;

  /** Whether this view deletes a range, and thus only keys that it has found. */
  private boolean hasListedKeys;

  private @Nullable IndexView index;
  private int puts;
  private long putBytes;
  private WriteFeed.@Nullable Write feedWrite;

  /** The view that publishes this view's changes, if both belong to one transaction. */
  private @Nullable LockedView publisher;

  /** If {@code batch} is null, the one change is written directly, with the given durability. */
  LockedView(
      EmbeddedStore store,
      KeyspaceTable keyspace,
      Durability durability,
      @Nullable WriteBatch batch) {
    this.store = store;
    this.keyspace = keyspace;
    this.durability = durability;
    this.batch = batch;
  }

  /** Returns a view of another keyspace that belongs to the same write. */
  LockedView sibling(KeyspaceTable other) {
    LockedView view = new LockedView(store, other, durability, batch);
    view.publisher = publisher == null ? this : publisher;
    return view;
  }

  KeyspaceRoute keyspace() {
    return keyspace.route();
  }

  /** Clears the batch for the next step of a range deletion, and returns the last key deleted. */
  Bytes nextStep() {
    Bytes last = removed.get(removed.size() - 1);
    removed.clear();
    Objects.requireNonNull(batch).clear();
    return last;
  }

  /** Rebuilds the batch so that it contains only this view's deletions. */
  void keepOnlyDeletions() {
    WriteBatch target = Objects.requireNonNull(batch);
    target.clear();
    removed.forEach(key -> target.delete(keyspace.table(), key));
  }

  /** Reports the puts so far to the keyspace's evictor, after the engine write. Never throws. */
  void reportPuts() {
    if (puts > 0) {
      store.evictions.written(keyspace, puts, putBytes);
      puts = 0;
      putBytes = 0;
    }
  }

  /** Reports the changes to watches and sweeps. Call before unlocking the keys. Never throws. */
  void end(boolean written) {
    reportPuts();
    if (index != null) {
      index.end();
    }
    WriteFeed.Write changes = feedWrite;
    if (changes != null) {
      feedWrite = null;
      changes.end(written);
    }
  }

  private WriteFeed.@Nullable Write feedWrite() {
    if (publisher != null) {
      return publisher.feedWrite();
    }
    if (feedWrite == null) {
      feedWrite = store.feed.begin();
    }
    return feedWrite;
  }

  /** Allocates a revision. That can fail on a full disk, so deletions must not call this. */
  @Override
  public ValueHeader stamp() {
    return store.revisions.stamp();
  }

  @Override
  public @Nullable StoredEntry find(int number, Bytes key) {
    Bytes stored = stored(key);
    if (stored == null) {
      return null;
    }
    ValueHeader header = ValueHeader.decode(keyspace().name(), key, stored);
    return keyspace.reader().isExpired(header, store.expiries.now())
        ? null
        : StoredEntry.of(header, stored);
  }

  /** Returns true for a damaged entry too, so that it can be deleted; no replica can repair it. */
  @Override
  public boolean has(int number, Bytes key) {
    try {
      Bytes stored = stored(key);
      long now = store.expiries.now();
      return stored != null
          && (now == KeyspaceReader.NOTHING_EXPIRES
              || !keyspace
                  .reader()
                  .isExpired(ValueHeader.decode(keyspace().name(), key, stored), now));
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        return true;
      }
      throw e;
    }
  }

  private @Nullable Bytes stored(Bytes key) {
    Bytes stored = VerifiedLookup.get(store.engine, keyspace.table(), key);
    missing = stored == null ? key : null;
    return stored;
  }

  /** Always true, because the engine rejects a batch that is too large. */
  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int number, Bytes key, Bytes value, ValueHeader header) {
    if (number == ExpiryIndex.KEYSPACE) {
      if (index == null) {
        index = new IndexView(store, Objects.requireNonNull(batch), this::stamp);
      }
      index.put(number, key, value, header);
      return;
    }
    Evictions.checkEvictable(keyspace);
    puts++;
    putBytes += (long) key.length() + value.length();
    Bytes head = header.encode(key, value);
    WriteFeed.Write changes = feedWrite();
    if (changes != null) {
      changes.put(keyspace, key, value, header);
    }
    missing = null;
    Table table = keyspace.table();
    if (batch == null) {
      store.engine.put(table, key, head, value, durability);
    } else {
      batch.put(table, key, head, value);
    }
  }

  /** Skips the engine write if the last lookup found this key absent, and no put has followed. */
  @Override
  public void remove(int number, Bytes key) {
    if (key.equals(missing)) {
      return;
    }
    WriteFeed.Write changes = feedWrite();
    if (changes != null && (batch == null || hasListedKeys || exists(key, changes))) {
      changes.remove(keyspace, key);
    }
    if (batch == null) {
      store.engine.delete(keyspace.table(), key, durability);
    } else {
      batch.delete(keyspace.table(), key);
      removed.add(key);
    }
  }

  /** Returns whether a deletion has an effect, which batches and transactions do not check. */
  private boolean exists(Bytes key, WriteFeed.Write changes) {
    try {
      return changes
          .leavesEntry(keyspace, key)
          .orElseGet(() -> store.engine.get(keyspace.table(), key) != null);
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        return true;
      }
      throw e;
    }
  }

  @Override
  public Result.Measured measure(int number, KeyRange range) {
    long now = store.expiries.now();
    long count = 0;
    long digest = 0;
    try (Cursor cursor = store.engine.scan(keyspace.table(), ScanRange.forward(range))) {
      while (cursor.next()) {
        ValueHeader header = ValueHeader.decode(keyspace().name(), cursor.key(), cursor.value());
        if (!keyspace.reader().isExpired(header, now)) {
          count++;
          digest += Check.digest(cursor.key(), header.version());
        }
      }
    }
    return new Result.Measured(count, digest);
  }

  @Override
  public Keys keys(int number, KeyRange range) {
    hasListedKeys = true;
    long now = store.expiries.now();
    boolean expires = now != KeyspaceReader.NOTHING_EXPIRES;
    ScanRange scan = ScanRange.forward(range);
    // The previous values that a watch needs must count toward the size of a step.
    boolean readsValues = expires || store.feed.keepsPrevious();
    LenientCursor cursor =
        new LenientCursor(
            store.engine, keyspace.table(), readsValues ? scan : scan.withoutValues());
    return new Keys() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public Bytes key() {
        return cursor.key();
      }

      /** Returns false for a damaged entry, like {@link LockedView#has}. */
      @Override
      public boolean isExpired() {
        ValueHeader header = expires ? cursor.intactHeader() : null;
        return header != null && keyspace.reader().isExpired(header, now);
      }

      @Override
      public int valueBytes() {
        return cursor.storedBytes();
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }
}
