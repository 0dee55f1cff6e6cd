package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.log.StoredGroup;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.consensus.space.Fullness;
import dev.quoin.kv.consensus.space.Priority;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.LastWriteWinsStore;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * One node's replica of an eventual shard. Writes are appended to the node's shared log, become
 * durable with its group commit, and are then merged into an engine, where the last write of a key
 * wins. Thread-safe.
 */
public final class EventualReplica implements AutoCloseable {
  private static final int KIND = 1;
  private static final int TERM = 1;

  private static final long ENTRY_BYTES = 4L << 20;
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofMillis(200);
  private static final String RETIRED = "the replica on this node is being removed";

  private record Logged(long index, List<PendingWrites.Write> writes) {}

  private final GroupSpec spec;
  private final GroupParts parts;
  private final GroupLog log;
  private final ReplicaDirectory home;
  private final StorageEngine engine;
  private final LastWriteWinsStore store;
  private final boolean canReadInline;
  private final long maxBatchBytes;
  private final SerialTask logging;
  private final SerialTask merging;

  private final PendingWrites pending;
  private final Queue<Logged> durable = new ConcurrentLinkedQueue<>();

  /** Accessed only by the merge task, as are the next three fields. */
  private final List<Logged> unmerged = new ArrayList<>();

  private long merged;
  private long sweptNanos;
  private long syncedNanos;

  private volatile boolean isSyncing;
  private volatile long synced;
  private volatile long maintainedNanos;
  private volatile IntPredicate dropped = keyspace -> false;
  private volatile Configuration configuration = Configuration.NONE;
  private volatile long purgeBefore;
  private volatile boolean lacksRoom;
  private volatile boolean isDigestSuspect;
  private volatile boolean retired;
  private volatile boolean closing;

  private EventualReplica(
      GroupSpec spec,
      GroupParts parts,
      ReplicaDirectory home,
      StorageEngine engine,
      LastWriteWinsStore store) {
    this.spec = spec;
    this.parts = parts;
    this.home = home;
    this.pending = new PendingWrites(parts.heap(), parts.memory().merging());
    this.engine = engine;
    this.store = store;
    this.log = parts.log().group(spec.number());
    this.logging = new SerialTask(parts.consensus()::beforeSync, this::log);
    this.merging = new SerialTask(parts.applyExecutor(), this::merge);
    this.canReadInline = engine.capabilities().contains(Capability.MAPPED_READS);
    this.maxBatchBytes = engine.limits().batchBytes();
    this.merged = log.lastIndex();
    this.synced = log.state().snapshot().index();
    this.syncedNanos = parts.platform().clock().nanos();
  }

  /**
   * Opens or creates the replica and replays its log. Blocks.
   *
   * @param grace the minimum time to keep tombstones
   * @throws KvException if the engine cannot be opened, or DAMAGED if it has lost durable writes
   */
  public static EventualReplica open(GroupSpec spec, GroupParts parts, Duration grace) {
    Path directory = parts.directory().resolve(Long.toString(spec.number()));
    ReplicaDirectory home = ReplicaDirectory.open(parts.platform().files(), directory);
    StorageEngine engine = parts.opener().open(home.engine());
    boolean opened = false;
    try {
      LastWriteWinsStore store =
          LastWriteWinsStore.open(engine, StoreLayout.unlogged(engine), grace);
      GroupLog log = parts.log().group(spec.number());
      log.checkNoDataLost(store.position());
      new StoredGroup(log).saveIdentity(spec.self(), true);
      for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
        store.merge(CellCodec.decode(log.entry(index).data()));
      }
      opened = true;
      return new EventualReplica(spec, parts, home, engine, store);
    } finally {
      if (!opened) {
        engine.close();
      }
    }
  }

  public long group() {
    return spec.number();
  }

  /** Returns this node's member id in the group, which differs each time the node joins it. */
  public NodeId member() {
    return spec.self();
  }

  public String pool() {
    return spec.pool();
  }

  /** Returns the engine's size on disk, or 0 if the engine is closed. */
  public long diskBytes() {
    try {
      return engine.statistics().diskBytes();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
      return 0;
    }
  }

  /** Returns whether a get is fast enough to run on any thread. */
  boolean canReadInline() {
    return canReadInline;
  }

  public StorageEngine engine() {
    return engine;
  }

  public LastWriteWinsStore store() {
    return store;
  }

  Configuration configuration() {
    return configuration;
  }

  /** Adopts a newer catalog state. Must not be called concurrently. */
  public void follow(CatalogState state) {
    dropped = state::isDropped;
    configuration = configuration.next(state, spec.number());
  }

  /**
   * Stores writes.
   *
   * @return a future that completes when the writes are durable and visible, with the greatest
   *     hybrid time of any write that superseded one of them, or 0; a rejection is NOT_APPLIED with
   *     TOO_LARGE, OVERLOADED, NO_SPACE or UNAVAILABLE
   */
  public CompletableFuture<Long> store(List<Cell> cells) {
    try {
      checkSize(cells);
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
    long bytes = PendingWrites.bytes(cells);
    if (closing) {
      return refused(ErrorCode.UNAVAILABLE, "the replica is closed");
    } else if (retired) {
      return refused(ErrorCode.UNAVAILABLE, RETIRED);
    } else if (lacksRoom || !parts.diskSpace().hasRoom(bytes + pending.bytes())) {
      return refused(
          ErrorCode.NO_SPACE,
          "this node's disk is full; writes resume automatically once a few MiB are free");
    }
    KvException rejection = parts.admission().admit(group(), store::contains, cells);
    if (rejection != null) {
      return CompletableFuture.failedFuture(rejection);
    }
    PendingWrites.Write write = pending.add(cells, bytes);
    if (write == null) {
      return refused(ErrorCode.OVERLOADED, "too many writes are queued on this node; retry later");
    } else if (closing) {
      pending.fail(closed());
    }
    logging.run();
    // A handoff that started since the check above may have missed this write.
    return retired
        ? CompletableFuture.failedFuture(
            new KvException(
                ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "group " + group() + ": " + RETIRED))
        : write.done();
  }

  /** Throws TOO_LARGE unless a write fits in an engine batch and in a log entry. */
  void checkSize(List<Cell> cells) {
    checkSize(new BatchSize(Cell.cost(cells), CellCodec.maxBytes(cells)));
  }

  /** Throws TOO_LARGE if the cells of a batch would be too large, without building them. */
  void checkSize(BatchOperation batch) {
    BatchSize most = BatchSize.atMost(batch);
    if (most.stored().bytes() > maxBatchBytes || most.loggedBytes() > log.maxEntryBytes()) {
      checkSize(BatchSize.atLeast(batch));
    }
  }

  private void checkSize(BatchSize size) {
    size.stored().check(maxBatchBytes);
    WriteCost.check("the log entry of the write", size.loggedBytes(), log.maxEntryBytes());
  }

  /** Rejects all further writes, and returns whether the earlier ones are in the engine. */
  boolean retire() {
    retired = true;
    return pending.bytes() == 0;
  }

  /** Returns whether the replica is being handed off, and so must not serve requests. */
  public boolean isRetired() {
    return retired;
  }

  /** Returns whether the node is too full to accept all writes, so that the replica may lag. */
  public boolean lacksRoom() {
    Fullness own = parts.admission().own();
    return lacksRoom || (own != null && !own.allows(Priority.DATA));
  }

  private CompletableFuture<Long> refused(ErrorCode code, String why) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(code, "group " + spec.number() + ": " + why));
  }

  /** Appends the pending writes in as few log entries as possible. Runs on the Raft loop. */
  private void log() {
    long left = pending.bytes();
    while (left >= 0 && pending.hasNext() && !closing) {
      List<PendingWrites.Write> writes = pending.next(ENTRY_BYTES);
      log(writes);
      for (PendingWrites.Write write : writes) {
        left -= write.bytes();
      }
    }
  }

  private void log(List<PendingWrites.Write> writes) {
    List<Cell> cells = new ArrayList<>();
    writes.forEach(write -> cells.addAll(write.cells()));
    long index = log.lastIndex() + 1;
    log.append(index, TERM, KIND, CellCodec.encode(cells));
    parts
        .consensus()
        .whenDurable(
            () -> {
              durable.add(new Logged(index, writes));
              merging.run();
            });
  }

  /** Makes the durable writes visible by merging them into the engine, on an apply thread. */
  private void merge() {
    if (closing) {
      return;
    }
    try {
      mergeDurable();
      lacksRoom = false;
      maintain();
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        fail(e);
      }
      // The next tick retries the merge.
      lacksRoom = true;
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void mergeDurable() {
    for (Logged next = durable.poll(); next != null; next = durable.poll()) {
      unmerged.add(next);
    }
    if (unmerged.isEmpty()) {
      return;
    }
    Map<Integer, Boolean> isDropped = new HashMap<>();
    Predicate<Cell> isInDroppedKeyspace =
        cell -> isDropped.computeIfAbsent(cell.keyspace(), dropped::test);
    List<List<Cell>> all = new ArrayList<>();
    for (Logged entry : unmerged) {
      for (PendingWrites.Write write : entry.writes()) {
        List<Cell> cells = new ArrayList<>(write.cells());
        cells.removeIf(isInDroppedKeyspace);
        all.add(cells);
      }
    }
    long[] winners = new long[all.size()];
    store.mergeAll(all, winners);
    merged = unmerged.get(unmerged.size() - 1).index();
    int next = 0;
    for (Logged entry : unmerged) {
      for (PendingWrites.Write write : entry.writes()) {
        pending.markVisible(write, winners[next++]);
      }
    }
    unmerged.clear();
  }

  /** Reports a fatal error, unless the replica is closing: the next start then replays the log. */
  private void fail(Throwable why) {
    if (!closing) {
      closing = true;
      parts.listener().failed(why);
    }
  }

  /** Purges tombstones and dropped keyspaces, and syncs the engine to allow log truncation. */
  private void maintain() {
    long now = parts.platform().clock().nanos();
    maintainedNanos = now;
    if (isDigestSuspect) {
      isDigestSuspect = false;
      store.rebuildDigest();
    }
    if (now - sweptNanos >= SWEEP_INTERVAL.toNanos() || store.needsSweep()) {
      sweptNanos = now;
      store.drop(dropped);
      if (store.sweep(HybridLogicalClock.at(parts.platform().clock().wallMillis()), purgeBefore)) {
        sweptNanos = now - SWEEP_INTERVAL.toNanos();
        merging.run();
      }
    }
    boolean isDue = now - syncedNanos >= parts.replica().syncInterval().toNanos();
    if (isDue && merged > synced && !isSyncing) {
      syncedNanos = now;
      long index = merged;
      store.mark(index);
      isSyncing = true;
      parts.platform().scheduler().execute(() -> sync(index));
    }
  }

  private void sync(long index) {
    try {
      engine.sync();
      log.saveSnapshotMetadata(new SnapshotMetadata(index, TERM, Bytes.EMPTY, List.of()));
      log.appliedDurably(index);
      synced = index;
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    isSyncing = false;
  }

  /** Allows purging the tombstones before a hybrid time, because all replicas have them. */
  void allowPurgeBefore(long hybridTime) {
    purgeBefore = hybridTime;
  }

  /**
   * Schedules a rebuild of the digest, which seems not to match the stored entries. The new one
   * omits damaged entries, so anti-entropy fetches them again.
   */
  public void rebuildDigest() {
    isDigestSuspect = true;
  }

  /** Triggers the periodic work if it is due. Should be called on each tick of the node. */
  public void tick() {
    if (lacksRoom
        || parts.platform().clock().nanos() - maintainedNanos >= MAINTENANCE_INTERVAL.toNanos()) {
      merging.run();
    }
  }

  /**
   * Rejects further writes and closes the engine, which syncs it. Durable writes that were not
   * merged yet remain in the log. Blocks. Idempotent.
   */
  @Override
  public void close() {
    closing = true;
    pending.fail(closed());
    store.pages().close();
    engine.close();
  }

  private static KvException closed() {
    return new KvException(
        ErrorCode.UNAVAILABLE,
        Outcome.IN_DOUBT,
        "the replica was closed before the write completed");
  }

  /** Closes the replica and deletes its log entries and files. */
  public void destroy() {
    close();
    // Forget the group on the loop, so that no append can follow.
    CompletableFuture<Void> forgotten = new CompletableFuture<>();
    parts
        .consensus()
        .execute(
            () -> {
              parts.log().forget(spec.number());
              forgotten.complete(null);
            });
    parts.consensus().await(forgotten);
    // Sync first, or a restart could find the group in the log but its engine empty.
    parts.log().sync();
    home.destroy();
  }
}
