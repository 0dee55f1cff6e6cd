package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.LenientCursor;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The view of an embedded store through which a {@link Commit} reads and stages, while its keys are
 * locked. Staged changes are not visible through it. Not thread-safe.
 *
 * <p>An operation reads the clock once. That instant stamps its writes, and decides which entries
 * and leases have ended; see {@link ExpiryOrder}.
 */
final class LockedView implements WriteView {
  private static final long UNREAD = -1;

  private final EmbeddedStore store;
  private final StagedChanges changes;
  private final BitSet stripes;
  private final Deadline deadline;
  private @Nullable BitSet neededStripes;
  private WorkingMemory.@Nullable Reservation memory;

  /** The keyspace of the last call. */
  private @Nullable KeyspaceTable current;

  /** The key of that keyspace that the last lookup found absent, unless a put has followed. */
  private @Nullable Bytes missing;

  /** Whether this view deletes a range, and thus only keys that it has found. */
  private boolean hasListedKeys;

  private long instant = UNREAD;
  private @Nullable ValueHeader fixedStamp;
  private boolean isRegistered;

  /** The earliest end among the entries and leases that were found alive. */
  private long firstAliveMillis = ExpiryOrder.NONE;

  LockedView(EmbeddedStore store, StagedChanges changes, BitSet stripes, Deadline deadline) {
    this.store = store;
    this.changes = changes;
    this.stripes = stripes;
    this.deadline = deadline;
  }

  /** Gives the following calls a new instant. */
  void beginOperation() {
    instant = UNREAD;
  }

  /** Returns the hybrid time of the current operation. */
  long instant() {
    if (instant == UNREAD) {
      if (!isRegistered && store.expiries.isInUse() && !stripes.isEmpty()) {
        isRegistered = true;
        store.expiryOrder.register(stripes.nextSetBit(0));
      }
      instant = store.revisions.timestamp();
    }
    return instant;
  }

  /** Stamps the following index records with a hybrid time, and allocates no revision for them. */
  void stampWithoutRevision(long time) {
    fixedStamp = new ValueHeader(0, 0, time, ValueHeader.NEVER);
  }

  /** Returns all stripes that the reads needed, or null if they are locked. */
  @Nullable BitSet neededStripes() {
    return neededStripes;
  }

  /** Fixes the place of this write among the expiries. Call it before the engine write. */
  void finishReading() {
    if (isRegistered) {
      store.expiryOrder.narrow(stripes.nextSetBit(0), firstAliveMillis);
    }
  }

  /** Releases what the view holds. Call it after the engine write, before unlocking the keys. */
  void end() {
    if (isRegistered) {
      store.expiryOrder.unregister(stripes.nextSetBit(0), firstAliveMillis);
    }
    if (memory != null) {
      memory.close();
    }
  }

  private KeyspaceTable keyspace(int number) {
    KeyspaceTable found = current;
    if (found == null || found.route().number() != number) {
      found = store.directory.find(number);
      if (found == null) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "the keyspace was dropped during the write");
      }
      current = found;
      missing = null;
    }
    return found;
  }

  private boolean hasExpired(int number, ValueHeader header) {
    long end =
        header.lease() == 0
            ? header.expiresAtMillis()
            : LeaseIndex.endMillis(findInIndex(LeaseIndex.key(number, header.lease())));
    if (end == ValueHeader.NEVER) {
      return false;
    }
    dependOn(end);
    return end <= HybridLogicalClock.millis(instant());
  }

  /** Notes that the operation's result depends on whether a time has passed. */
  private void dependOn(long endMillis) {
    if (endMillis > HybridLogicalClock.millis(instant())) {
      firstAliveMillis = Math.min(firstAliveMillis, endMillis);
    }
  }

  /** Allocates a revision. That can fail on a full disk, so deletions must not call this. */
  @Override
  public ValueHeader stamp() {
    return fixedStamp != null
        ? fixedStamp
        : new ValueHeader(store.revisions.next(), 0, instant(), ValueHeader.NEVER);
  }

  @Override
  public @Nullable StoredEntry find(int number, Bytes key) {
    if (number == ExpiryIndex.KEYSPACE) {
      return findInIndex(key);
    }
    Bytes stored = stored(number, key);
    if (stored == null) {
      return null;
    }
    ValueHeader header = decode(number, key, stored);
    return hasExpired(number, header) ? null : StoredEntry.of(header, stored);
  }

  private @Nullable StoredEntry findInIndex(Bytes key) {
    Table index = store.expiries.index();
    Bytes stored = store.engine.get(index, key);
    StoredEntry record = stored == null ? null : StoredEntry.decode(index.name(), key, stored);
    if (LeaseIndex.isLease(key)) {
      // The lock of an entry does not keep its lease from being renewed or closed.
      require(StripedLocks.stripe(ExpiryIndex.KEYSPACE, key));
      dependOn(LeaseIndex.endMillis(record));
    }
    return record;
  }

  private void require(int stripe) {
    if (!stripes.get(stripe)) {
      if (neededStripes == null) {
        neededStripes = (BitSet) stripes.clone();
      }
      neededStripes.set(stripe);
    }
  }

  /** Returns true for a damaged entry too, so that it can be deleted; no replica can repair it. */
  @Override
  public boolean has(int number, Bytes key) {
    try {
      Bytes stored = stored(number, key);
      return stored != null
          && !(store.expiries.isInUse() && hasExpired(number, decode(number, key, stored)));
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        return true;
      }
      throw e;
    }
  }

  private @Nullable Bytes stored(int number, Bytes key) {
    if (number == KeyspaceDirectory.ABSENT) {
      return null;
    }
    Bytes stored = VerifiedLookup.get(store.engine, keyspace(number).table(), key);
    missing = stored == null ? key : null;
    return stored;
  }

  private ValueHeader decode(int number, Bytes key, Bytes stored) {
    return ValueHeader.decode(keyspace(number).route().name(), key, stored);
  }

  @Override
  public void hold(long bytes) {
    WriteLimits.PROCESS.checkRewritten(bytes);
    if (memory == null) {
      memory = EmbeddedStore.WORKING_MEMORY.reserve(deadline.remainingNanos());
    }
    memory.growTo(bytes);
  }

  /** Always true, because the engine rejects a batch that is too large. */
  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int number, Bytes key, Bytes value, ValueHeader header) {
    long end = header.expiresAtMillis();
    if (number != ExpiryIndex.KEYSPACE) {
      changes.put(keyspace(number), key, value, header);
      missing = null;
    } else {
      changes.putInIndex(key, value, header);
      end = LeaseIndex.isLease(key) ? LeaseIndex.endMillis(new StoredEntry(header, value)) : end;
    }
    // The write may itself end the entry or the lease.
    if (end > 0) {
      dependOn(end);
    }
  }

  @Override
  public void remove(int number, Bytes key) {
    if (number == ExpiryIndex.KEYSPACE) {
      changes.removeFromIndex(key);
      return;
    } else if (number == KeyspaceDirectory.ABSENT) {
      return;
    }
    KeyspaceTable keyspace = keyspace(number);
    if (!key.equals(missing)) {
      long now = store.expiries.isInUse() ? instant() : KeyspaceReader.NOTHING_EXPIRES;
      changes.remove(keyspace, key, hasListedKeys, now);
    }
  }

  /** Deletes an entry if it has expired, and returns whether it did. */
  boolean removeIfExpired(int number, Bytes key) {
    Bytes stored = stored(number, key);
    if (stored == null || !hasExpired(number, decode(number, key, stored))) {
      return false;
    }
    changes.expire(keyspace(number), key);
    return true;
  }

  @Override
  public Result.Measured measure(int number, KeyRange range, long maxCount) {
    if (number == KeyspaceDirectory.ABSENT) {
      return new Result.Measured(0, 0);
    }
    long count = 0;
    long digest = 0;
    try (Cursor cursor = store.engine.scan(keyspace(number).table(), ScanRange.forward(range))) {
      while (count <= maxCount && cursor.next()) {
        ValueHeader header = decode(number, cursor.key(), cursor.value());
        if (!hasExpired(number, header)) {
          count++;
          digest += Check.digest(cursor.key(), header.version());
        }
      }
    }
    return new Result.Measured(count, digest);
  }

  @Override
  public Keys keys(int number, KeyRange range) {
    boolean isIndex = number == ExpiryIndex.KEYSPACE;
    hasListedKeys |= !isIndex;
    Table table = isIndex ? store.expiries.index() : keyspace(number).table();
    boolean expires = !isIndex && store.expiries.isInUse();
    ScanRange scan = ScanRange.forward(range);
    // The previous values that a watch needs must count toward the size of a step.
    boolean readsValues = expires || (!isIndex && store.feed.keepsPrevious(number));
    LenientCursor cursor =
        new LenientCursor(store.engine, table, readsValues ? scan : scan.withoutValues());
    return new Keys() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public Bytes key() {
        return cursor.key();
      }

      // Returns false for a damaged entry, like LockedView.has.
      @Override
      public boolean isExpired() {
        ValueHeader header = expires ? cursor.intactHeader() : null;
        return header != null && hasExpired(number, header);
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
