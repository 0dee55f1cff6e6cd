package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.state.EmptyKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.BitSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The write operations on one keyspace of an embedded store.
 *
 * <p>A write locks its keys before it obtains its revision, and unlocks them after the engine
 * write. The versions of a key therefore become visible in increasing order, and a conditional
 * write is atomic. Writes execute as an {@link Operation}, except that plain puts, the most
 * frequent kind, go directly to the engine.
 */
final class KeyspaceWrites {
  /**
   * The number of entries that a range deletion removes in one step. A step blocks all other
   * writes, which can run between steps.
   */
  static final int REMOVED_PER_STEP = 4096;

  private final EmbeddedStore store;
  private final String name;
  private final Durability durability;
  private volatile @Nullable KeyspaceTable table;

  KeyspaceWrites(EmbeddedStore store, String name, Durability durability) {
    this.store = store;
    this.name = name;
    this.durability = durability;
  }

  String name() {
    return name;
  }

  Durability durability() {
    return durability;
  }

  private KeyspaceTable findOrCreate() {
    store.checkOpen();
    KeyspaceTable found = table;
    if (found == null || found.isDropped()) {
      found = store.directory.findOrCreate(name);
      table = found;
    }
    return found;
  }

  private @Nullable KeyspaceTable find() {
    store.checkOpen();
    return store.directory.find(name);
  }

  /** Writes a value unconditionally, waiting up to {@code nanos} for the key's lock. */
  Version put(Bytes key, Bytes value, long nanos) {
    KeyspaceTable keyspace = findOrCreate();
    KeyspaceLimits.checkEntry(keyspace.route(), key, value);
    if (keyspace.evictor() != null) {
      store.evictions.keepUp(keyspace, new Deadline(store.clock, store.clock.nanos() + nanos));
      Evictions.checkEvictable(keyspace);
    }
    ReentrantLock lock = store.locks.lock(keyspace.route().number(), key, nanos);
    try {
      WriteFeed.Write feedWrite = store.feed.begin();
      if (feedWrite != null) {
        return put(keyspace, key, value, feedWrite);
      }
      long revision = store.revisions.next();
      long timestamp = store.revisions.timestamp();
      Bytes head = ValueHeader.encode(revision, 0, timestamp, ValueHeader.NEVER, key, value);
      store.engine.put(keyspace.table(), key, head, value, durability);
      return new Version(revision, 0);
    } finally {
      store.evictions.written(keyspace, 1, (long) key.length() + value.length());
      lock.unlock();
    }
  }

  /** Writes a value and publishes the change to watches. */
  private Version put(KeyspaceTable keyspace, Bytes key, Bytes value, WriteFeed.Write feedWrite) {
    boolean written = false;
    try {
      ValueHeader header = store.revisions.stamp();
      feedWrite.put(keyspace, key, value, header);
      store.engine.put(keyspace.table(), key, header.encode(key, value), value, durability);
      written = true;
      return header.version();
    } finally {
      feedWrite.end(written);
    }
  }

  /**
   * Executes a write request. A range deletion removes only the first entries.
   *
   * @param receipt stores the result in the same batch as the effect; null without a session
   */
  Result execute(Request write, @Nullable Receipt receipt, Deadline deadline) {
    if (receipt == null && RequestType.isPlainPut(write)) {
      Request.Put put = (Request.Put) write;
      return new Result.Written(put(put.key(), put.value(), deadline.remainingNanos()));
    }
    KeyspaceTable keyspace = write.makesKeyspace() ? findOrCreate() : find();
    Operation operation =
        keyspace == null ? null : Operation.of(keyspace.route(), write, REMOVED_PER_STEP);
    if (operation instanceof BatchOperation) {
      WriteLimits.PROCESS.check(operation);
    }
    if (keyspace != null && write.makesKeyspace()) {
      store.evictions.keepUp(keyspace, deadline);
    }
    if (keyspace != null && operation != null && receipt == null && operation.changesOneRecord()) {
      return execute(
          operation, new LockedView(store, keyspace, durability, null), null, null, deadline);
    }
    store.expiries.keepUp(deadline);
    WriteBatch batch = store.batches.acquire();
    try {
      if (keyspace == null || operation == null) {
        return commit(EmptyKeyspace.write(write), false, null, batch, receipt);
      }
      LockedView view = new LockedView(store, keyspace, durability, batch);
      return execute(operation, view, batch, receipt, deadline);
    } finally {
      store.batches.release(batch);
    }
  }

  /** Deletes all entries of a range, in steps, and returns their number. */
  long deleteRange(KeyRange range, Deadline deadline) {
    KeyspaceTable keyspace = find();
    if (keyspace == null) {
      return 0;
    }
    long removed = 0;
    WriteBatch batch = store.batches.acquire();
    try {
      LockedView view = new LockedView(store, keyspace, durability, batch);
      KeyRange rest = range;
      boolean more = true;
      while (more) {
        deadline.check(Outcome.NOT_APPLIED);
        Operation next =
            new DeleteRangeOperation(keyspace.route().number(), rest, REMOVED_PER_STEP, true);
        Result.Deleted step = (Result.Deleted) execute(next, view, batch, null, deadline);
        removed += step.count();
        more = step.more();
        if (more) {
          rest = new KeyRange(KeyRange.after(view.nextStep()), rest.to());
        }
      }
      return removed;
    } catch (KvException e) {
      if (removed == 0) {
        throw e;
      }
      throw new KvException(
          e.code(),
          Outcome.PARTIAL,
          "keyspace %s: range deletion failed after deleting %s entries: %s"
              .formatted(name, removed, e.getMessage()),
          e);
    } finally {
      store.batches.release(batch);
    }
  }

  private Result execute(
      Operation operation,
      LockedView view,
      @Nullable WriteBatch batch,
      @Nullable Receipt receipt,
      Deadline deadline) {
    if (operation instanceof Operation.OnKey one) {
      ReentrantLock lock = store.locks.lock(one.keyspace(), one.key(), deadline);
      try {
        return commit(operation, view, batch, receipt);
      } finally {
        lock.unlock();
      }
    }
    BitSet stripes =
        operation instanceof BatchOperation several
            ? StripedLocks.stripes(several.keyspace(), several.writes())
            : store.locks.all();
    store.locks.lock(stripes, deadline);
    try {
      return commit(operation, view, batch, receipt);
    } finally {
      store.locks.unlock(stripes);
    }
  }

  private Result commit(
      Operation operation, LockedView view, @Nullable WriteBatch batch, @Nullable Receipt receipt) {
    boolean written = false;
    try {
      Result result = operation.execute(view);
      if (batch != null) {
        if (operation instanceof ExpireOperation) {
          batch.markAsExpiryChange();
        }
        result = commit(result, operation.addsData(), view, batch, receipt);
      }
      written = true;
      return result;
    } finally {
      view.end(written);
    }
  }

  /**
   * Writes an operation's changes, and its session record if there is a receipt, in one batch. If
   * the disk is full and the operation adds no data, it succeeds without the record. The failed
   * write may already have deleted the keys, so the original result is kept and only the deletions
   * are repeated.
   */
  private Result commit(
      Result result,
      boolean addsData,
      @Nullable LockedView view,
      WriteBatch batch,
      @Nullable Receipt receipt) {
    if (receipt == null) {
      write(batch);
      return result;
    }
    try {
      receipt.addTo(batch, result);
      write(batch);
      return result;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE || needsSpace(addsData, result)) {
        throw e;
      }
    }
    if (view != null) {
      writeDeletions(view, batch);
    }
    receipt.keep(result);
    return result;
  }

  /** Returns whether an operation with this result must fail on a full disk. */
  static boolean needsSpace(boolean addsData, Result result) {
    return addsData
        && (result instanceof Result.Written
            || (result instanceof Result.Updated updated && updated.version() != null));
  }

  /** Repeats only the deletions of a batch that did not fit on the disk. */
  void writeDeletions(LockedView view, WriteBatch batch) {
    view.keepOnlyDeletions();
    write(batch);
  }

  void write(WriteBatch batch) {
    if (batch.count() > 0) {
      store.engine.write(batch, durability);
    }
  }
}
