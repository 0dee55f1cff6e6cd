package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.KeyspaceReader;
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
 * What a command sees of one keyspace of an embedded store, while the locks of its keys are held.
 * Its changes go into a batch, which it does not see; the one change of a command that has no more
 * goes to the engine at once, which is faster.
 */
final class LockedView implements WriteView {
  private final EmbeddedStore store;
  private final KeyspaceTable keyspace;
  private final Durability durability;
  private final @Nullable WriteBatch batch;
  private final List<Bytes> removed = new ArrayList<>(0);
  private @Nullable Bytes missing;
  private WriteFeed.@Nullable Write told;

  /** The view that records the changes of this one too, as they are one write. */
  private @Nullable LockedView first;

  /**
   * Makes the view of one command.
   *
   * @param durability what a change that goes to the engine at once has survived
   * @param batch where changes go, or null if there is one at most
   */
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

  /** Returns the view of another keyspace in the same write. */
  LockedView beside(KeyspaceTable other) {
    LockedView view = new LockedView(store, other, durability, batch);
    view.first = first == null ? this : first;
    return view;
  }

  KeyspaceRoute keyspace() {
    return keyspace.route();
  }

  /** Empties the batch for the next command, and returns the last key that this one removed. */
  Bytes next() {
    Bytes last = removed.get(removed.size() - 1);
    removed.clear();
    Objects.requireNonNull(batch).clear();
    return last;
  }

  /** Fills the batch anew with what was removed, and nothing else. */
  void removeAgain() {
    WriteBatch anew = Objects.requireNonNull(batch);
    anew.clear();
    removed.forEach(key -> anew.delete(keyspace.table(), key));
  }

  /** Has those who watch told of what was changed; before the keys are unlocked. */
  void end(boolean written) {
    WriteFeed.Write changes = told;
    if (changes != null) {
      told = null;
      changes.end(written);
    }
  }

  private WriteFeed.@Nullable Write told() {
    if (first != null) {
      return first.told();
    }
    if (told == null) {
      told = store.feed.begin();
    }
    return told;
  }

  /** Draws a revision, which what only removes on a full disk must do without. */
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

  /** A damaged entry is there too, and can be removed: there is no other copy to get it from. */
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
    Bytes stored = store.engine.get(keyspace.table(), key);
    missing = stored == null ? key : null;
    return stored;
  }

  /** The engine says what is too large for it. */
  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int number, Bytes key, Bytes value, ValueHeader header) {
    Bytes head = header.encode(key, value);
    WriteFeed.Write changes = number == ExpiryIndex.KEYSPACE ? null : told();
    if (changes != null) {
      changes.put(keyspace, key, value, header);
    }
    Table table = number == ExpiryIndex.KEYSPACE ? store.expiries.index() : keyspace.table();
    if (batch == null) {
      store.engine.put(table, key, head, value, durability);
    } else {
      batch.put(table, key, head, value);
    }
  }

  /** What was looked for in vain takes no write. */
  @Override
  public void remove(int number, Bytes key) {
    if (key.equals(missing)) {
      return;
    }
    WriteFeed.Write changes = told();
    if (changes != null) {
      changes.remove(keyspace, key);
    }
    if (batch == null) {
      store.engine.delete(keyspace.table(), key, durability);
    } else {
      batch.delete(keyspace.table(), key);
      removed.add(key);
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
    long now = store.expiries.now();
    boolean expires = now != KeyspaceReader.NOTHING_EXPIRES;
    ScanRange scan = ScanRange.forward(range);
    Cursor cursor = store.engine.scan(keyspace.table(), expires ? scan : scan.withoutValues());
    return new Keys() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public Bytes key() {
        return cursor.key();
      }

      @Override
      public boolean isExpired() {
        return expires
            && keyspace
                .reader()
                .isExpired(ValueHeader.decode(keyspace().name(), key(), cursor.value()), now);
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }
}
