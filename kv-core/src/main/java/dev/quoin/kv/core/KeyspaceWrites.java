package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.EmptyKeyspace;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.storage.Durability;
import java.util.BitSet;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Validates the writes to the keyspaces of an embedded store, and runs each as a {@link Commit}, in
 * a {@link SyncGroup} if it is given one.
 */
final class KeyspaceWrites {
  /**
   * The number of entries that a range deletion removes in one step. A step blocks all other
   * writes, which can run between steps.
   */
  static final int REMOVED_PER_STEP = 4096;

  private final EmbeddedStore store;

  KeyspaceWrites(EmbeddedStore store) {
    this.store = store;
  }

  private KeyspaceTable findOrCreate(String name) {
    KeyspaceTable found = find(name);
    return found != null ? found : store.directory.findOrCreate(name);
  }

  private @Nullable KeyspaceTable find(String name) {
    store.checkOpen();
    return store.directory.findChecked(name);
  }

  /** Writes a value unconditionally, waiting up to {@code nanos} for the key's lock. */
  Version put(String name, Bytes key, Bytes value, @Nullable SyncGroup group, long nanos) {
    KeyspaceTable keyspace = findOrCreate(name);
    KeyspaceLimits.checkEntry(keyspace.route(), key, value);
    if (keyspace.evictor() != null) {
      store.evictions.keepUp(keyspace, Deadline.after(store.clock, nanos));
      Evictions.checkEvictable(keyspace);
    }
    return Commit.put(store, keyspace, key, value, group, nanos);
  }

  /**
   * Executes a write request. A range deletion removes only the first entries.
   *
   * @param receipt stores the result in the same batch as the effect; null without a session
   */
  Result execute(
      Request write, @Nullable Receipt receipt, @Nullable SyncGroup group, Deadline deadline) {
    String name = String.valueOf(write.keyspace());
    if (receipt == null && write instanceof Request.Put put && put.isPlainPut()) {
      return new Result.Written(
          put(name, put.key(), put.value(), group, deadline.remainingNanos()));
    }
    KeyspaceTable keyspace = write.makesKeyspace() ? findOrCreate(name) : find(name);
    if (keyspace == null) {
      Result result = EmptyKeyspace.write(write, store.options.keyLimitBytes());
      return Commit.run(
          store,
          StripedLocks.none(),
          group,
          deadline,
          commit -> commit.recordWithoutPut(result, receipt));
    }
    Operation operation = Operation.of(keyspace.route(), write, REMOVED_PER_STEP);
    if (operation instanceof BatchOperation) {
      WriteLimits.PROCESS.check(operation);
    }
    if (write.makesKeyspace()) {
      store.evictions.keepUp(keyspace, deadline);
    }
    if (!operation.changesOneRecord()) {
      store.expiries.keepUp(deadline);
    }
    return Commit.run(
        store,
        stripes(operation),
        group,
        deadline,
        commit -> commit.stageAlone(operation, receipt));
  }

  /** Waits, as a write that changes nothing would, for the earlier writes to some keys. */
  void awaitEarlier(String name, Collection<Bytes> keys, @Nullable SyncGroup group, long nanos) {
    KeyspaceTable keyspace =
        store.durability == Durability.SYNC ? store.directory.find(name) : null;
    if (keyspace == null) {
      return;
    }
    BitSet stripes = null;
    for (Bytes key : keys) {
      int stripe = StripedLocks.stripe(keyspace.route().number(), key);
      if (!store.syncs.isQuiet(stripe)) {
        stripes = stripes == null ? StripedLocks.none() : stripes;
        stripes.set(stripe);
      }
    }
    if (stripes != null) {
      Deadline deadline = Deadline.after(store.clock, nanos);
      Commit.awaitEarlier(store, stripes, group, deadline);
    }
  }

  private BitSet stripes(Operation operation) {
    if (operation instanceof Operation.OnKey one) {
      return StripedLocks.stripes(one.keyspace(), one.key());
    } else if (operation instanceof WriteAllOperation all) {
      BitSet stripes = StripedLocks.none();
      all.forEach(write -> stripes.or(stripes(write)));
      return stripes;
    }
    return operation instanceof BatchOperation several
        ? StripedLocks.stripes(several.keyspace(), several.writes())
        : store.locks.all();
  }

  /** Deletes all entries of a range, in steps, and returns their number. */
  long deleteRange(String name, KeyRange range, @Nullable SyncGroup group, Deadline deadline) {
    KeyspaceTable keyspace = find(name);
    if (keyspace == null) {
      return 0;
    }
    long removed = 0;
    try {
      for (KeyRange rest = range; rest != null; ) {
        deadline.check(Outcome.NOT_APPLIED);
        Step step = deleteFirst(keyspace, rest, group, deadline);
        removed += step.removed;
        rest = step.rest;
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
    }
  }

  /** One step of a range deletion. {@code rest} is null after the last. */
  private record Step(long removed, @Nullable KeyRange rest) {}

  private Step deleteFirst(
      KeyspaceTable keyspace, KeyRange range, @Nullable SyncGroup group, Deadline deadline) {
    Operation operation =
        new DeleteRangeOperation(keyspace.route().number(), range, REMOVED_PER_STEP, true);
    return Commit.run(
        store,
        stripes(operation),
        group,
        deadline,
        commit -> {
          Result.Deleted deleted = (Result.Deleted) commit.stageAlone(operation, null);
          Bytes last = deleted.more() ? commit.changes().lastRemoved(keyspace) : null;
          return new Step(
              deleted.count(),
              last == null ? null : new KeyRange(KeyRange.after(last), range.to()));
        });
  }
}
