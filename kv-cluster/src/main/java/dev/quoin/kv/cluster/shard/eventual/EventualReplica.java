package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.shard.group.DroppedKeyspaces;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.SnapshotMetadata;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.replica.Damage;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.ContentPages.Scope;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One node's replica of an eventual shard. Writes are appended to the node's shared log, become
 * durable with its group commit, and are then merged into an engine, where the last write of a key
 * wins. Thread-safe.
 *
 * <p>Neither a full disk nor damage in the engine stops the node. The replica reports both, and
 * serves what it can until it has room or a {@link Rebuild} replaces it.
 */
public final class EventualReplica implements AutoCloseable {
  private static final int KIND = 1;
  private static final int TERM = 1;

  private static final long ENTRY_BYTES = 4L << 20;
  private static final System.Logger LOG = System.getLogger(EventualReplica.class.getName());
  private static final String RETIRED = "the replica on this node is being removed";

  private record Logged(long index, List<PendingWrites.Write> writes) {}

  private final GroupSpec spec;
  private final GroupParts parts;
  private final GroupLog log;
  private final ReplicaDirectory files;
  private final Stamps stamps;
  private final ReplicaMaintenance maintenance;
  private final UnreplicatedWrites unreplicated;
  private final StorageEngine engine;
  private final LastWriteWinsStore store;
  private final boolean canReadInline;
  private final long maxBatchBytes;
  private final SerialTask logging;
  private final SerialTask merging;

  private final PendingWrites pending;
  private final Damage damage = new Damage();
  private final Queue<Logged> durable = new ConcurrentLinkedQueue<>();

  /** The last entry that the log had at the opening. */
  private final long lastReplayed;

  /**
   * A random start for {@link #revision}. The store counts from zero whenever it opens, and a peer
   * must not mistake a new revision for one that it saw before a restart.
   */
  private final long firstRevision;

  /** Accessed only by the merge task, as is the next field. */
  private final List<Logged> unmerged = new ArrayList<>();

  private long merged;

  /** The last log entry that the engine has durably. */
  volatile long synced;

  private volatile IntPredicate dropped = keyspace -> false;
  private volatile MembersAtEpoch configuration = MembersAtEpoch.NONE;
  private volatile boolean lacksRoom;

  private volatile boolean isRefilling;
  private volatile boolean isObsolete;
  private volatile boolean hasJoined;
  private volatile boolean retired;
  private volatile boolean closing;

  private EventualReplica(
      GroupSpec spec,
      GroupParts parts,
      Stamps stamps,
      Executor scans,
      ReplicaDirectory files,
      StorageEngine engine) {
    this.spec = spec;
    this.parts = parts;
    this.stamps = stamps;
    this.files = files;
    this.unreplicated = new UnreplicatedWrites(stamps);
    this.firstRevision = parts.platform().random().nextLong() >>> 2;
    this.pending = new PendingWrites(parts.heap(), parts.memory().merging());
    this.engine = engine;
    this.store = LastWriteWinsStore.open(engine, StoreLayout.unlogged(engine));
    this.log = parts.log().group(spec.number());
    this.logging = new SerialTask(parts.consensus()::beforeSync, this::log);
    this.merging = new SerialTask(parts.applyExecutor(), this::merge);
    this.canReadInline = engine.capabilities().contains(Capability.MAPPED_READS);
    this.maxBatchBytes = engine.limits().batchBytes();
    this.merged = log.firstIndex() - 1;
    this.synced = log.state().snapshot().index();
    this.lastReplayed = log.lastIndex();
    this.isRefilling = !files.predecessors().isEmpty();
    this.maintenance = new ReplicaMaintenance(this, store, parts, stamps, scans);
  }

  /**
   * Opens or creates the replica and replays its log. Blocks.
   *
   * @param scans runs the background work that reads whole tables
   * @throws KvException if the engine cannot be opened, or DAMAGED if it has lost durable writes
   */
  public static EventualReplica open(
      GroupSpec spec, GroupParts parts, Stamps stamps, Executor scans) {
    ReplicaDirectory files = parts.openDirectory(spec.number());
    StorageEngine engine = parts.opener().open(files.engine());
    try {
      EventualReplica replica = new EventualReplica(spec, parts, stamps, scans, files, engine);
      replica.start();
      return replica;
    } catch (RuntimeException | Error e) {
      try {
        engine.close();
      } catch (KvException closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  private void start() {
    if (isRefilling && store.position() == 0) {
      // This empty engine replaces a damaged one, so it lacks the entries that the log has already
      // dropped. Anti-entropy fetches those, and the check below must not report them as lost.
      store.mark(log.state().applied());
      engine.sync();
    }
    log.checkNoDataLost(store.position());
    new StoredGroup(log).saveIdentity(spec.self(), true);
    if (store.isOfEarlierRelease()) {
      store.recordPurged(stamps.purgedByEarlierRelease(store.latest() + 1));
    }
    lacksRoom = !tryToMerge();
    stamps.observe(Math.max(store.latest(), store.purgedUntil()));
    // A store of an earlier release has not recorded which writes are unreplicated. Assume that
    // none are, because such writes could undo deletes in a handoff.
    unreplicated.addLost(
        store.replicatedUntil() == 0 ? UnreplicatedWrites.NONE : store.replicatedUntil());
  }

  private void replay() {
    // A crash may have lost the pushes of the replayed writes, so they count as unreplicated. Those
    // beyond the maximum age do not: they cannot have come from a client, so a peer has them.
    long recent = store.latest() - HybridLogicalClock.at(stamps.timing().maxAge().toMillis());
    for (; merged < lastReplayed; merged++) {
      List<Cell> cells;
      try {
        cells = CellCodec.decode(log.entry(merged + 1).data());
      } catch (KvException e) {
        // A damaged engine can be rebuilt, but all replicas share the log, so the node stops.
        fail(e);
        throw e;
      }
      cells.stream()
          .map(cell -> ValueHeader.trusted(cell.stored()))
          .filter(header -> stamps.mayBeOwnFast(header) && header.index() >= recent)
          .forEach(header -> unreplicated.addLost(header.index()));
      store.merge(cells.stream().filter(cell -> !dropped.test(cell.keyspace())).toList());
    }
  }

  public long group() {
    return spec.number();
  }

  /** Returns this node's member id in the group, which differs each time the node joins it. */
  public NodeId member() {
    return spec.self();
  }

  public GroupSpec spec() {
    return spec;
  }

  /** Returns the engine's size on disk, or 0 if the engine is closed or cannot tell. */
  public long diskBytes() {
    try {
      return engine.statistics().diskBytes();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED && !TableReader.isUnreadable(e)) {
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

  DroppedKeyspaces droppedKeyspaces() {
    return parts.dropped();
  }

  MembersAtEpoch configuration() {
    return configuration;
  }

  /** Adopts a newer catalog state. Must not be called concurrently. */
  public void follow(CatalogState state) {
    dropped = state::isDropped;
    configuration = configuration.next(state, spec.number());
    isObsolete = !spec.self().equals(state.member(spec.number(), spec.self().node().text()));
    ActiveMove active = state.moves().get(spec.number());
    boolean isCopying =
        active != null
            && active.stage() == Stage.ADDING
            && spec.self().node().text().equals(active.move().add());
    hasJoined = !isObsolete && !isCopying;
  }

  /**
   * Returns whether the replica is a member that has completed its first copy or its rebuild. It
   * may lack recent writes, whereas any other may lack every key. One that has left its group may
   * have done so in the middle of its copy.
   */
  public boolean isFilled() {
    return hasJoined && !isRefilling;
  }

  /**
   * Returns whether the replica has left its group. That remains so if its node joins the group
   * again: purges have not waited for this replica, so its writes must go through a handoff.
   */
  public boolean isObsolete() {
    return isObsolete;
  }

  /** Returns a positive number that changes whenever the replica's cells do. */
  long revision() {
    return 1 + firstRevision + store.revision();
  }

  UnreplicatedWrites unreplicated() {
    return unreplicated;
  }

  PurgeHorizon horizon() {
    return maintenance.horizon;
  }

  /**
   * Stores writes.
   *
   * @return a future that completes when the writes are durable and visible, with the greatest
   *     hybrid time of any write that superseded one of them, or 0; a rejection is NOT_APPLIED with
   *     TOO_LARGE, OVERLOADED, NO_SPACE or UNAVAILABLE
   */
  public CompletableFuture<Long> store(List<Cell> cells) {
    return store(cells, Priority.DATA);
  }

  /**
   * Like {@link #store(List)}, with a priority that may let the writes exceed the node's budget.
   */
  CompletableFuture<Long> store(List<Cell> cells, Priority priority) {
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
    } else if (isParked()) {
      return refused(ErrorCode.UNAVAILABLE, "the replica on this node is damaged");
    } else if (lacksRoom || !parts.diskSpace().hasRoom(bytes + pending.bytes())) {
      return refused(
          ErrorCode.NO_SPACE,
          "this node's disk is full; writes resume automatically once a few MiB are free");
    }
    KvException rejection = parts.admission().admit(group(), store::contains, cells, priority);
    if (rejection != null) {
      return record(rejection)
          ? refused(ErrorCode.UNAVAILABLE, "the replica on this node is damaged")
          : CompletableFuture.failedFuture(rejection);
    }
    PendingWrites.Write write = pending.add(cells, bytes);
    if (write == null) {
      return refused(ErrorCode.OVERLOADED, "too many writes are queued on this node; retry later");
    } else if (closing || isParked()) {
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

  /** Returns whether the node is being added to the group, and has yet to copy its writes. */
  private boolean isJoining() {
    Members members = configuration.members();
    String self = spec.self().node().text();
    return members.after().contains(self) && !members.before().contains(self);
  }

  /**
   * Returns the priority of the writes that peers already hold. Full peers may be above their
   * budget, so a replica that joins them may exceed its own, or it could never finish its copy.
   */
  Priority catchUpPriority() {
    return isJoining() ? Priority.ESSENTIAL : Priority.DATA;
  }

  /** Returns the writes that the node has room for. */
  Scope scope() {
    Fullness own = parts.admission().own();
    if (lacksRoom || (own != null && !own.disk().allows(catchUpPriority()))) {
      return Scope.DELETIONS;
    }
    return parts.admission().spareMemoryBytes(group(), catchUpPriority()) > 0
        ? Scope.ALL
        : Scope.HELD_KEYS;
  }

  /** Returns how much memory and disk space new keys may still take, whichever is less. */
  long spareBytes() {
    Fullness own = parts.admission().own();
    long memory = parts.admission().spareMemoryBytes(group(), catchUpPriority());
    return own == null ? memory : Math.min(memory, own.disk().spareBytes(catchUpPriority()));
  }

  /** Returns whether the node is too full to accept all writes, so that the replica may lag. */
  public boolean isFull() {
    return scope() != Scope.ALL;
  }

  /** Returns the damage that no single write can repair, or null. */
  public @Nullable KvException damage() {
    return damage.cause();
  }

  /** Records a failure of the engine as {@link #damage}, if it is that. Returns whether it is. */
  public boolean record(KvException failure) {
    if (!TableReader.isUnreadable(failure)) {
      return false;
    } else if (damage() == null && !closing) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the replica of eventual group %s is damaged, and is rebuilt once the other replicas allow it"
              .formatted(group()),
          failure);
      damage.recordRead(failure);
    }
    return true;
  }

  /** Forgets damage that a complete scrub no longer finds, because its entries were replaced. */
  public void forgetDamage() {
    if (damage() != null && !isParked()) {
      damage.forgetIfUnchanged(damage());
      rebuildDigest();
    }
  }

  /** Returns whether the replica is so damaged that it can store no writes. */
  boolean isParked() {
    return damage.isParked();
  }

  /**
   * Returns whether the replica replaces a damaged one, and may still lack writes that its
   * predecessor had acknowledged.
   */
  public boolean isRefilling() {
    return isRefilling;
  }

  void endRefilling() {
    isRefilling = false;
  }

  ReplicaDirectory files() {
    return files;
  }

  /**
   * Returns the newest cell of each key for a quorum. Throws UNAVAILABLE if it cannot know, and
   * NOT_FOUND if the keyspace was dropped. A strong write begins with this call too.
   */
  List<@Nullable Cell> findAll(int keyspace, List<Bytes> keys, ReadMeter meter) {
    KvException rejection = parts.dropped().rejection(keyspace, null);
    if (rejection != null) {
      throw rejection;
    } else if (isRefilling) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "group " + group() + ": a damaged replica is being rebuilt");
    }
    return store.findAll(keyspace, keys, ResponseBudget.MAX_BYTES, meter);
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
        .whenDurable(() -> {
          durable.add(new Logged(index, writes));
          merging.run();
        });
  }

  /** Makes the durable writes visible by merging them into the engine, on an apply thread. */
  private void merge() {
    if (closing || isParked()) {
      durable.clear();
      return;
    }
    try {
      lacksRoom = !tryToMerge();
      // Dropping a keyspace or deleting expired entries may be what makes room.
      if (maintenance.run(merged, dropped, lacksRoom)) {
        merging.run();
      }
    } catch (KvException e) {
      // A failed write, unlike a failed read, means that the device is unusable.
      onFailure(e, e.outcome() == Outcome.NOT_APPLIED);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Returns false if the engine has no room. The next tick then retries. */
  private boolean tryToMerge() {
    try {
      replay();
      mergeDurable();
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      return false;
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
    merged = unmerged.getLast().index();
    int next = 0;
    for (Logged entry : unmerged) {
      for (PendingWrites.Write write : entry.writes()) {
        pending.markVisible(write, winners[next++]);
      }
    }
    unmerged.clear();
  }

  void onFailure(KvException failure, boolean mayBeRead) {
    if (failure.code() == ErrorCode.NO_SPACE) {
      // The next tick retries.
      lacksRoom = true;
    } else if ((failure.code() == ErrorCode.DAMAGED || mayBeRead || damage() != null)
        && record(failure)) {
      // The log keeps what is not merged for the replica's successor.
      damage.park(failure);
      pending.fail(closed());
    } else {
      fail(failure);
    }
  }

  /** Reports a fatal error, unless the replica is closing: the next start then replays the log. */
  void fail(Throwable why) {
    if (!closing) {
      closing = true;
      parts.listener().failed(why);
    }
  }

  /** Releases log entries, unless the replica is closed and a successor may be replaying them. */
  synchronized void release(long index) {
    if (index > synced && !closing) {
      log.saveSnapshotMetadata(new SnapshotMetadata(index, TERM, Bytes.EMPTY, List.of()));
      log.appliedDurably(index);
      synced = index;
    }
  }

  /**
   * Schedules a rebuild of the digest, which seems not to match the stored entries. The new one
   * omits damaged entries, so anti-entropy fetches them again.
   */
  public void rebuildDigest() {
    maintenance.isDigestSuspect = true;
  }

  /** Triggers the periodic work if it is due. Should be called on each tick of the node. */
  public void tick() {
    if (lacksRoom || maintenance.isDue()) {
      merging.run();
    }
  }

  /**
   * Rejects further writes and closes the engine, which syncs it. Durable writes that were not
   * merged yet remain in the log. Blocks. Idempotent.
   */
  @Override
  public void close() {
    synchronized (this) {
      closing = true;
    }
    pending.fail(closed());
    try {
      store.pages().close();
      engine.close();
    } catch (KvException e) {
      // The log still has the writes that a damaged engine cannot sync.
      if (damage() == null && e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      LOG.log(System.Logger.Level.DEBUG, "closing a damaged engine failed", e);
    }
  }

  /** Closes the replica, and returns once another one may append to its log. Blocks. */
  void closeForSuccessor() {
    close();
    onLoop(() -> {});
  }

  private void onLoop(Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    parts
        .consensus()
        .execute(() -> {
          task.run();
          done.complete(null);
        });
    parts.consensus().await(done);
  }

  private static KvException closed() {
    return new KvException(
        ErrorCode.UNAVAILABLE,
        Outcome.IN_DOUBT,
        "the replica was closed or damaged before the write completed");
  }

  /** Closes the replica and deletes its log entries and files. */
  public void destroy() {
    close();
    // Forget the group on the loop, so that no append can follow.
    onLoop(() -> parts.log().forget(spec.number()));
    // Sync first, or a restart could find the group in the log but its engine empty.
    parts.log().sync();
    files.destroy();
  }
}
