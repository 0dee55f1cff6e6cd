package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.peer.LogPage;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.cluster.shard.replica.PendingEntry;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.replica.ReplicaParts;
import dev.quoin.kv.cluster.shard.replica.TracedCommands;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.CopyProgress;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaEngine;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotSource;
import dev.quoin.kv.cluster.shard.space.StoredKeys;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one group: a member of the node's consensus, its entries in the shared
 * log, and a dedicated engine to which committed entries are applied. Thread-safe.
 *
 * <p>Futures fail with {@link KvException}, and their callbacks must not block.
 */
public final class GroupReplica implements LocalShard, AutoCloseable {
  /** How long a snapshot is kept after a peer last read it. */
  private static final Duration SNAPSHOT_RETENTION = Duration.ofSeconds(60);

  private static final Duration SCARCE_SNAPSHOT_RETENTION = Duration.ofSeconds(5);

  private final GroupSpec spec;
  private final GroupParts parts;
  private final Tracer tracer;
  private final GroupLog log;
  private final int maxEntryBytes;
  private final ReplicaDirectory replicaDir;
  private final ReplicaEngine engine;
  private final SnapshotSource snapshots;
  private final Replica replica;
  private final GroupMember member;
  private final StateTransfer transfer;
  private final LogSource entries;
  private final HealthMonitor monitor;
  private final HistoryKeeper history;
  private final ReplicaSnapshots clientSnapshots;
  private final ReplicaReads reads;
  private final StoredKeys keys;

  private GroupReplica(
      GroupSpec spec,
      GroupParts parts,
      ReplicaDirectory replicaDir,
      ReplicaEngine engine,
      LeadershipListener leadership) {
    this.spec = spec;
    this.parts = parts;
    this.tracer = parts.platform().tracer().with("quoin.group", "" + spec.number());
    this.replicaDir = replicaDir;
    this.engine = engine;
    this.log = parts.log().group(spec.number());
    this.maxEntryBytes = log.maxEntryBytes();
    this.snapshots = new SnapshotSource(replicaDir, engine, parts.platform());
    this.replica =
        new Replica(
            engine.machine(),
            new ReplicaParts(
                new GroupLogView(log),
                this::propose,
                this::acquireIndex,
                parts.consensus(),
                parts.applyExecutor(),
                parts.history(),
                parts.memory(),
                parts.platform().withTracer(tracer),
                parts.replica(),
                parts.listener()));
    engine.follow(
        () -> replica.damage().isTotal() ? -1 : replica.appliedIndex(),
        replica.damage()::recordRead);
    this.keys = (keyspace, key) -> replica.read(machine -> machine.get(keyspace, key) != null);
    this.history = new HistoryKeeper(spec.number(), replica.history(), parts, replicaDir.history());
    history.load();
    this.member =
        GroupMember.open(
            spec,
            parts,
            parts.snapshotEvery(),
            new ReplicaStateMachine(spec.self(), replica, this::hasState, leadership));
    this.transfer = new StateTransfer(spec, parts, engine, member, replica);
    this.entries = new LogSource(log, member, replica, parts.platform());
    this.clientSnapshots = new ReplicaSnapshots(spec.self().name(), parts, replica, engine::engine);
    this.reads = new ReplicaReads(parts, member, replica, clientSnapshots);
    this.monitor = new HealthMonitor(parts, member, replica, transfer, reads.gets());
  }

  /**
   * Opens or creates the replica. Blocks. The replica is inactive until {@link #start}. If its data
   * is unusable, it starts parked.
   *
   * @throws KvException if the log is damaged, or if the engine fails for another reason than
   *     damage
   */
  public static GroupReplica open(GroupSpec spec, GroupParts parts, LeadershipListener leadership) {
    ReplicaDirectory replicaDir = parts.openDirectory(spec.number());
    ReplicaEngine engine = new ReplicaEngine(replicaDir, parts.opener());
    boolean opened = false;
    try {
      GroupReplica replica = new GroupReplica(spec, parts, replicaDir, engine, leadership);
      KvException damage = replica.findDamage();
      if (damage != null) {
        replica.replica.startWithoutState(damage);
      }
      opened = true;
      return replica;
    } finally {
      if (!opened) {
        engine.close();
      }
    }
  }

  /** Returns why none of the data that was just opened may be used, or null. */
  private @Nullable KvException findDamage() {
    if (engine.openFailure() != null) {
      return engine.openFailure();
    } else if (replicaDir.isMarkedAsDiffering()) {
      return ReplicaDirectory.difference();
    }
    try {
      log.checkNoDataLost(engine.applied());
      return null;
    } catch (KvException lost) {
      return lost;
    }
  }

  /** Starts participating in the group. The future fails if the member cannot start. */
  public CompletableFuture<?> start() {
    return member.consensus().start();
  }

  public GroupMember member() {
    return member;
  }

  @Override
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    return submission.command() instanceof Command.Traced traced
        ? TracedCommands.record(
            tracer.begin(Span.Kind.INTERNAL, "replicate", traced.trace()),
            submission,
            traced,
            part -> submitIfRoom(part, deadlineNanos))
        : submitIfRoom(submission, deadlineNanos);
  }

  private CompletableFuture<Applied> submitIfRoom(Submission submission, long deadlineNanos) {
    KvException rejection = admit(submission);
    return rejection != null
        ? CompletableFuture.failedFuture(rejection)
        : replica.submit(submission, deadlineNanos);
  }

  @Override
  public void submitWrite(Submission write, long deadlineNanos, Completion completion) {
    KvException rejection = admit(write);
    if (rejection != null) {
      completion.failed(rejection);
    } else {
      replica.submitWrite(write, deadlineNanos, completion);
    }
  }

  private @Nullable KvException admit(Submission submission) {
    KvException dropped = parts.dropped().rejection(submission.command(), machine());
    if (dropped != null) {
      return dropped;
    }
    KvException rejection =
        parts.admission().admit(spec.number(), monitor.followers(), keys, submission);
    return (rejection != null || replica.isStalledOnDisk()) && monitor.isHandingOverForSpace()
        ? handingOver()
        : rejection;
  }

  private KvException handingOver() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "group %s: this node's disk is full, so another replica takes over; retry shortly"
            .formatted(spec.number()));
  }

  /** Returns whether a full disk keeps this replica from applying committed entries. */
  public boolean isStalledOnDisk() {
    return replica.isStalledOnDisk();
  }

  /** Returns whether a transfer shares the engine's files, so that compacting would free none. */
  public boolean isPinned() {
    return snapshots.isPinning() || transfer.isRunning();
  }

  /** Returns the progress of the copy that this replica is receiving, or null. */
  public @Nullable CopyProgress copyProgress() {
    return transfer.progress();
  }

  public ReplicaHealth health() {
    return monitor.health();
  }

  /** Returns whether this replica can serve a read now. If not, another one should. */
  public boolean canServe(Consistency consistency) {
    return monitor.canServe(consistency);
  }

  private void propose(Bytes payload, PendingEntry pending) {
    int bytes = payload.length();
    // If the log rejected the entry, the node would have to stop.
    if (bytes > maxEntryBytes) {
      pending.rejected(tooLarge(bytes));
      return;
    }
    if (!parts.diskSpace().reserve(bytes)) {
      pending.rejected(monitor.isHandingOverForSpace() ? handingOver() : noRoom());
      return;
    }
    TracedEntry traced = TracedEntry.of(payload, pending);
    if (traced != null) {
      sendTraces(traced);
    }
    var _ =
        member
            .consensus()
            .propose(payload, pending)
            .whenComplete((result, failure) -> {
              parts.diskSpace().release(bytes);
              proposed(pending, failure);
            });
  }

  private KvException tooLarge(int bytes) {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE,
        "group %s: size of a log entry: %s bytes (expected: <= %s, the limit of this node's log)"
            .formatted(spec.number(), bytes, maxEntryBytes));
  }

  private KvException noRoom() {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "group %s: the log of node %s has no room, because its disk is full; writes resume once space is freed"
            .formatted(spec.number(), spec.self().name()));
  }

  /**
   * Sends an entry's traces to all replicas before the entry is proposed. They normally arrive in
   * time, because a follower applies the entry only after a later message commits it.
   */
  private void sendTraces(TracedEntry entry) {
    replica.traced(entry);
    for (NodeId other : member.members()) {
      if (!other.equals(spec.self())) {
        parts.peers().traced(other.name(), spec.number(), entry);
      }
    }
  }

  @Override
  public void traced(TracedEntry entry) {
    replica.traced(entry);
  }

  /** Reports a failed proposal. A successful one reached the replica when it was committed. */
  private void proposed(PendingEntry pending, @Nullable Throwable failure) {
    if (failure != null) {
      KvException why = member.failureOf(failure);
      if (why.outcome() == Outcome.NOT_APPLIED) {
        pending.rejected(why);
      } else {
        pending.inDoubt(why);
      }
    }
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return reads.readIndex();
  }

  private CompletableFuture<Long> acquireIndex() {
    return reads.acquireIndex();
  }

  @Override
  public Standing standing() {
    return reads.standing();
  }

  /** Returns the engine in use. It is closed when a snapshot replaces it. */
  public StorageEngine engine() {
    return engine.engine();
  }

  /** Returns the component that applies the group's entries. */
  public Replica replica() {
    return replica;
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    return reads.read(query, consistency, seen, deadlineNanos);
  }

  @Override
  public CompletableFuture<HistoryPage> history(long position) {
    return CompletableFuture.supplyAsync(
        () -> replica.history().before(position), parts.platform().scheduler()::execute);
  }

  @Override
  public SnapshotPeer snapshots() {
    return snapshots;
  }

  @Override
  public ComparedReplica compared() {
    return new ReplicaDigests(
        parts.platform(),
        replica,
        replicaDir,
        monitor,
        () -> parts.disposal().mayDiscard(spec.number()));
  }

  @Override
  public CompletableFuture<LogPage> entries(LogPage.Request request) {
    return entries.read(request);
  }

  /**
   * Releases the entries that no transfer needs any more. Blocks.
   *
   * @param unaffordable the last entry for which the log has no room, or 0. A transfer or a parked
   *     engine that still needs it has to start from a later copy
   */
  public void releaseLog(long unaffordable) {
    entries.expire();
    if (unaffordable > 0) {
      entries.releaseUpTo(unaffordable);
      transfer.releaseUnappliedEntries();
    }
  }

  private boolean hasState(long index) {
    return transfer.ensureState(index);
  }

  /** Returns the applied index, or -1 while the replica is waiting for a snapshot. */
  public long caughtUpIndex() {
    return transfer.isInFlight() ? -1 : engine.applied();
  }

  public ReplicaStatus status() {
    NodeId leader = member.leader();
    return new ReplicaStatus(
        spec.number(),
        spec.pool(),
        member.role(),
        leader == null ? null : leader.name(),
        member.term(),
        log.lastIndex(),
        replica.committedIndex(),
        Math.max(0, engine.applied()),
        log.state().snapshot().index(),
        engine.diskBytes(),
        // A replica's status has no other field that says not to count on it.
        transfer.isInFlight() || (leader != null && monitor.isBehind()) || health().isSick());
  }

  /** Returns the current state machine, for queries of its in-memory state. */
  public KeyspaceStateMachine machine() {
    return replica.machine().orElseGet(engine::machine);
  }

  /** Runs periodic work. Call it on each tick of the node. */
  public void tick() {
    replica.tick();
    monitor.tick();
    snapshots.tick(parts.diskSpace().isScarce() ? SCARCE_SNAPSHOT_RETENTION : SNAPSHOT_RETENTION);
    history.tick(member);
  }

  /**
   * Leaves the group, fails pending operations and closes the engine, which syncs it. Blocks, and
   * needs the loop to keep running meanwhile. Idempotent.
   */
  @Override
  public void close() {
    close(true);
  }

  private void close(boolean willReopen) {
    CompletableFuture<?> stopped = member.consensus().stop();
    transfer.stop();
    if (willReopen) {
      history.save();
    }
    replica.close();
    parts.consensus().await(stopped);
    snapshots.close();
    clientSnapshots.close();
    engine.close();
  }

  /** Closes a replica that will not open again, whose log records and files remain. */
  public void retire() {
    close(false);
    entries.releaseUpTo(Long.MAX_VALUE);
  }
}
