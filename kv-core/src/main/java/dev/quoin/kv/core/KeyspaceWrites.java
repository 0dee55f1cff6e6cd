package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.state.EmptyKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The writing verbs on one keyspace of an embedded store.
 *
 * <p>Every write holds the lock of its keys from before its revision is drawn until the engine has
 * it: the versions of a key then grow in the order in which they are seen, and nothing comes
 * between a condition and its write. What a write does is said by {@link Operation}; puts without a
 * condition, the most frequent ones, go to the engine directly.
 */
final class KeyspaceWrites {
  /**
   * Entries of a range that are removed in one step, while all other writes wait. They come in
   * between two steps.
   */
  static final int REMOVED_PER_STEP = 4096;

  private final EmbeddedStore store;
  private final String name;
  private final Durability durability;
  private volatile @Nullable KeyspaceTable table;

  /** Makes the verbs of a keyspace, whose writes have this durability on return. */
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

  private KeyspaceTable findOrMake() {
    store.checkOpen();
    KeyspaceTable found = table;
    if (found == null || found.isDropped()) {
      found = store.directory.findOrMake(name);
      table = found;
    }
    return found;
  }

  private @Nullable KeyspaceTable find() {
    store.checkOpen();
    return store.directory.find(name);
  }

  /** Writes a value whatever is there. */
  Version put(Bytes key, Bytes value, long nanos) {
    KeyspaceTable keyspace = findOrMake();
    KeyspaceLimits.checkEntry(keyspace.route(), key, value);
    ReentrantLock lock = store.locks.lock(keyspace.route().number(), key, nanos);
    try {
      WriteFeed.Write told = store.feed.begin();
      if (told != null) {
        return put(keyspace, key, value, told);
      }
      long revision = store.revisions.next();
      Bytes head = head(revision, key, value);
      store.engine.put(keyspace.table(), key, head, value, durability);
      return new Version(revision, 0);
    } finally {
      lock.unlock();
    }
  }

  /** Does the same under the eyes of those who watch. */
  private Version put(KeyspaceTable keyspace, Bytes key, Bytes value, WriteFeed.Write told) {
    boolean written = false;
    try {
      ValueHeader header = store.revisions.stamp();
      told.put(keyspace, key, value, header);
      store.engine.put(keyspace.table(), key, header.encode(key, value), value, durability);
      written = true;
      return header.version();
    } finally {
      told.end(written);
    }
  }

  private Bytes head(long revision, Bytes key, Bytes value) {
    return ValueHeader.encode(
        revision, 0, store.revisions.timestamp(), ValueHeader.NEVER, key, value);
  }

  /** Returns whether {@link #put} would refuse this key or value. */
  boolean isRefused(Bytes key, Bytes value) {
    try {
      KeyspaceLimits.checkEntry(findOrMake().route(), key, value);
      return false;
    } catch (KvException e) {
      return true;
    }
  }

  /**
   * Does what {@link #put} does for each entry, in this order, in one write of the engine; none of
   * them may be one that is refused. If this throws, it is true of each.
   */
  List<Version> putAll(List<Batch.Write> puts, Deadline deadline) {
    KeyspaceTable keyspace = findOrMake();
    BitSet stripes = StripedLocks.stripes(keyspace.route().number(), puts);
    List<Version> versions = new ArrayList<>(puts.size());
    WriteBatch batch = store.batches.take();
    try {
      store.locks.lock(stripes, deadline);
      WriteFeed.Write told = store.feed.begin();
      boolean written = false;
      try {
        for (Batch.Write write : puts) {
          Batch.Put put = (Batch.Put) write;
          ValueHeader header = store.revisions.stamp();
          if (told != null) {
            told.put(keyspace, put.key(), put.value(), header);
          }
          batch.put(
              keyspace.table(), put.key(), header.encode(put.key(), put.value()), put.value());
          versions.add(header.version());
        }
        write(batch);
        written = true;
      } finally {
        if (told != null) {
          told.end(written);
        }
        store.locks.unlock(stripes);
      }
    } finally {
      store.batches.giveBack(batch);
    }
    return versions;
  }

  /**
   * Carries out a request that writes to this keyspace; of a range it removes the first entries.
   *
   * @param receipt has the result remembered together with the effect, or null
   */
  Result execute(Request write, @Nullable Receipt receipt, Deadline deadline) {
    if (receipt == null && RequestType.isPlainPut(write)) {
      Request.Put put = (Request.Put) write;
      return new Result.Written(put(put.key(), put.value(), deadline.remainingNanos()));
    }
    KeyspaceTable keyspace = write.makesKeyspace() ? findOrMake() : find();
    Operation operation =
        keyspace == null ? null : Operation.of(keyspace.route(), write, REMOVED_PER_STEP);
    if (keyspace != null && operation != null && receipt == null && operation.changesOneRecord()) {
      return execute(
          operation, new LockedView(store, keyspace, durability, null), null, null, deadline);
    }
    WriteBatch batch = store.batches.take();
    try {
      if (keyspace == null || operation == null) {
        return commit(EmptyKeyspace.remove(write), false, null, batch, receipt);
      }
      LockedView view = new LockedView(store, keyspace, durability, batch);
      return execute(operation, view, batch, receipt, deadline);
    } finally {
      store.batches.giveBack(batch);
    }
  }

  /** Removes every entry of a range, step by step, and returns how many there were. */
  long deleteRange(KeyRange range, Deadline deadline) {
    KeyspaceTable keyspace = find();
    if (keyspace == null) {
      return 0;
    }
    long removed = 0;
    WriteBatch batch = store.batches.take();
    try {
      LockedView view = new LockedView(store, keyspace, durability, batch);
      KeyRange rest = range;
      boolean more = true;
      while (more) {
        deadline.check(Outcome.NOT_APPLIED);
        Operation next =
            new DeleteRangeOperation(keyspace.route().number(), rest, REMOVED_PER_STEP);
        Result.Deleted step = (Result.Deleted) execute(next, view, batch, null, deadline);
        removed += step.count();
        more = step.more();
        if (more) {
          rest = new KeyRange(KeyRange.after(view.next()), rest.to());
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
          "keyspace %s: %s entries were removed, then: %s".formatted(name, removed, e.getMessage()),
          e);
    } finally {
      store.batches.giveBack(batch);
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
        result = commit(result, operation.addsData(), view, batch, receipt);
      }
      written = true;
      return result;
    } finally {
      view.end(written);
    }
  }

  /**
   * Writes an effect, and the record of its result if there is a receipt, in one batch. What adds
   * no data needs no room, and is done also where there is none for the record. It may have been
   * done by the time that is known, so its result stands, and the same keys are removed again.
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
      if (e.code() != ErrorCode.NO_SPACE || (addsData && isWritten(result))) {
        throw e;
      }
    }
    if (view != null) {
      view.removeAgain();
      write(batch);
    }
    receipt.keep(result);
    return result;
  }

  private static boolean isWritten(Result result) {
    return result instanceof Result.Written
        || (result instanceof Result.Updated updated && updated.version() != null);
  }

  private void write(WriteBatch batch) {
    if (batch.count() > 0) {
      store.engine.write(batch, durability);
    }
  }
}
