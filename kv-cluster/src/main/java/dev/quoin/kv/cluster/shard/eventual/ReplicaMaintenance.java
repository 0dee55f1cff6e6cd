package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;

/**
 * The periodic work of an {@link EventualReplica}. Most of it runs in short steps between the
 * merges, on the threads that all shards share. Computing the digest and dropping a keyspace read
 * whole tables, so they run in the background as one <em>scan</em>, while the merges continue.
 */
final class ReplicaMaintenance {
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration INTERVAL = Duration.ofMillis(200);

  final PurgeHorizon horizon;
  volatile boolean isDigestSuspect;

  private final EventualReplica replica;
  private final LastWriteWinsStore store;
  private final GroupParts parts;
  private final Stamps stamps;
  private final Executor scans;
  private long sweptNanos;
  private long scanCheckedNanos;
  private long syncedNanos;
  private long markedPurged;
  private long markedReplicated;
  private volatile boolean isSyncing;
  private volatile boolean isScanning;
  private volatile long maintainedNanos;

  ReplicaMaintenance(
      EventualReplica replica,
      LastWriteWinsStore store,
      GroupParts parts,
      Stamps stamps,
      Executor scans) {
    this.replica = replica;
    this.store = store;
    this.parts = parts;
    this.stamps = stamps;
    this.scans = scans;
    this.horizon = new PurgeHorizon(stamps);
    this.syncedNanos = parts.platform().clock().nanos();
    this.scanCheckedNanos = syncedNanos - INTERVAL.toNanos();
    this.markedPurged = store.purgedUntil();
    this.markedReplicated = store.replicatedUntil();
  }

  boolean isDue() {
    return parts.platform().clock().nanos() - maintainedNanos >= INTERVAL.toNanos();
  }

  /**
   * Purges tombstones and dropped keyspaces, and syncs the engine to allow log truncation up to
   * {@code index}. Returns whether to run again at once.
   */
  boolean run(long index, IntPredicate dropped, boolean lacksRoom) {
    long now = parts.platform().clock().nanos();
    maintainedNanos = now;
    if (!isScanning && now - scanCheckedNanos >= INTERVAL.toNanos()) {
      scanCheckedNanos = now;
      scanIfNeeded(dropped);
    }
    boolean hasMore = false;
    if (now - sweptNanos >= SWEEP_INTERVAL.toNanos() || store.needsSweep()) {
      sweptNanos = now;
      hasMore = sweep(lacksRoom);
      sweptNanos -= hasMore ? SWEEP_INTERVAL.toNanos() : 0;
    }
    boolean isDue = now - syncedNanos >= parts.replica().syncInterval().toNanos();
    if (isDue && !isSyncing) {
      syncedNanos = now;
      long purged = store.purgedUntil();
      long replicated = replica.unreplicated().oldest();
      if (index > replica.synced || purged != markedPurged || replicated != markedReplicated) {
        store.recordReplicated(replicated);
        store.mark(index);
        markedPurged = purged;
        markedReplicated = replicated;
        isSyncing = true;
        parts.platform().scheduler().execute(() -> sync(index));
      }
    }
    return hasMore;
  }

  private void scanIfNeeded(IntPredicate dropped) {
    if (isDigestSuspect) {
      isDigestSuspect = false;
      store.rebuildDigest();
    }
    store.beginDrops(dropped);
    if (store.hasUnfinishedDrops() || (!store.pages().hasDigest() && replica.damage() == null)) {
      isScanning = true;
      scans.execute(this::scan);
    }
  }

  private void scan() {
    try {
      store.finishDrops();
      if (replica.damage() == null) {
        store.pages().computeDigest();
      }
    } catch (KvException e) {
      // An engine that is short of memory ends its old snapshots and cursors.
      if (e.code() == ErrorCode.HISTORY_GONE
          || (e.outcome() == Outcome.NOT_APPLIED && replica.record(e))) {
        // A new digest omits the dropped keyspaces, so the next attempt need not read them.
        isDigestSuspect = true;
      } else {
        replica.onFailure(e, false);
      }
    } catch (RuntimeException | Error e) {
      replica.fail(e);
    }
    isScanning = false;
  }

  /** Returns whether more work is due. Damage ends the sweep, but need not keep writes out. */
  private boolean sweep(boolean lacksRoom) {
    try {
      boolean hasMore = store.sweep(stamps.wall());
      Fullness own = parts.admission().own();
      boolean isNearlyFull = replica.isFull() || (own != null && !own.allows(Priority.BACKGROUND));
      boolean isLow = isNearlyFull || (own != null && (own.memory().isLow() || own.disk().isLow()));
      long before = horizon.advance(store.lateDeletions(), isLow, isNearlyFull);
      // While the engine is full, logged writes wait to be merged. One of them may be older than a
      // tombstone and would bring its key back, so nothing is purged until they are merged.
      return (!lacksRoom && store.purge(before, isNearlyFull)) || hasMore;
    } catch (KvException e) {
      if (e.outcome() != Outcome.NOT_APPLIED || !replica.record(e)) {
        throw e;
      }
      return false;
    }
  }

  private void sync(long index) {
    try {
      replica.engine().sync();
    } catch (KvException e) {
      replica.onFailure(e, false);
      isSyncing = false;
      return;
    } catch (RuntimeException | Error e) {
      replica.fail(e);
      return;
    }
    try {
      replica.release(index);
    } catch (RuntimeException | Error e) {
      replica.fail(e);
    }
    isSyncing = false;
  }
}
