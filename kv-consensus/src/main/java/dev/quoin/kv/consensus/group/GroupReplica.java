package dev.quoin.kv.consensus.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.peer.LocalShard;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.PendingEntry;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.Replica;
import dev.quoin.kv.consensus.replica.ReplicaParts;
import dev.quoin.kv.consensus.replica.TracedCommands;
import dev.quoin.kv.consensus.replica.TracedEntry;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaEngine;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotSource;
import dev.quoin.kv.core.AnswerBudget;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Query;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one group: a Raft node on the shared loop, its entries in the shared log,
 * and an engine of its own that what is committed is applied to. Thread-safe.
 *
 * <p>Futures fail with KvExceptions and are completed on threads that must not be held up.
 */
public final class GroupReplica implements LocalShard, AutoCloseable {
  /** How long a state that was asked for is kept for whoever reads it. */
  private static final Duration KEEP_SNAPSHOT = Duration.ofSeconds(60);

  /**
   * How long a follower waits for its leader's word on a read: as long as it takes to miss one.
   * Then whoever reads is to ask another node.
   */
  private static final Duration READ_INDEX_TIMEOUT = Duration.ofMillis(500);

  /**
   * How long a read waits here for what its session has seen. A leader says with its next
   * heartbeat, 100 ms later, how far the log is committed.
   */
  private static final Duration SEQUENTIAL_TIMEOUT = Duration.ofMillis(300);

  private final GroupSpec spec;
  private final GroupParts parts;
  private final Tracer tracer;
  private final GroupLog log;
  private final ReplicaDirectory home;
  private final ReplicaEngine engine;
  private final SnapshotSource snapshots;
  private final Replica replica;
  private final GroupMember member;
  private final StateTransfer transfer;
  private final HistoryKeeper history;

  private GroupReplica(
      GroupSpec spec,
      GroupParts parts,
      ReplicaDirectory home,
      ReplicaEngine engine,
      LeadershipListener leadership) {
    this.spec = spec;
    this.parts = parts;
    this.tracer = parts.platform().tracer().with("quoin.group", "" + spec.number());
    this.home = home;
    this.engine = engine;
    this.log = parts.log().group(spec.number());
    this.snapshots =
        new SnapshotSource(home, engine, parts.platform(), KEEP_SNAPSHOT, parts.snapshots());
    this.replica =
        new Replica(
            engine.machine(),
            new ReplicaParts(
                new GroupLogView(log),
                this::propose,
                this::acquireIndex,
                parts.loop(),
                parts.applying(),
                parts.history(),
                parts.platform().withTracer(tracer),
                parts.replica(),
                parts.listener()));
    engine.follow(replica::appliedIndex);
    this.history = new HistoryKeeper(spec.number(), replica.history(), parts, home.history());
    history.load();
    this.member =
        GroupMember.of(
            spec,
            parts,
            parts.raft(),
            new CommittedEntries(replica, this::holdsState),
            (leader, term) -> {
              replica.leading(spec.self().equals(leader));
              leadership.changed(leader, term);
            });
    this.transfer = new StateTransfer(spec, parts, engine, member, replica);
  }

  /**
   * Opens the replica where it was left, or makes it. Blocks; it takes part from {@link #start} on.
   *
   * @param leadership is told who leads the group
   * @throws KvException as its engine, and DAMAGED if the log has too little of the group
   */
  public static GroupReplica open(GroupSpec spec, GroupParts parts, LeadershipListener leadership) {
    ReplicaDirectory home =
        ReplicaDirectory.open(
            parts.platform().files(), parts.directory().resolve(Long.toString(spec.number())));
    ReplicaEngine engine = new ReplicaEngine(home, parts.opener());
    boolean opened = false;
    try {
      checkWhole(parts.log().group(spec.number()), engine.applied());
      GroupReplica replica = new GroupReplica(spec, parts, home, engine, leadership);
      opened = true;
      return replica;
    } finally {
      if (!opened) {
        engine.close();
      }
    }
  }

  /** A replica whose engine has lost something would go on counting for it. */
  private static void checkWhole(GroupLog log, long applied) {
    long durable = log.state().applied();
    if (applied < durable) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "group %s: the engine has applied entry %s (expected: >= %s, which was durable): its "
                  .formatted(log.group(), applied, durable)
              + "files were lost or replaced. Start the node with an empty directory instead");
    }
  }

  /** Begins to take part; the future fails if it cannot. */
  public CompletableFuture<?> start() {
    parts.router().join(member.group());
    return member.group().start();
  }

  /** Returns its membership in the group. */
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
            part -> order(part, deadlineNanos))
        : order(submission, deadlineNanos);
  }

  private CompletableFuture<Applied> order(Submission submission, long deadlineNanos) {
    return submission.command().addsData() && parts.room().isShort()
        ? CompletableFuture.failedFuture(RaftFailures.noRoom(spec.number()))
        : replica.submit(submission, deadlineNanos);
  }

  /** Returns whether this replica is behind as long as its disk is full. */
  public boolean lacksRoom() {
    return replica.lacksRoom();
  }

  private void propose(Bytes payload, PendingEntry pending) {
    int bytes = payload.length();
    if (!parts.room().reserve(bytes)) {
      pending.rejected(RaftFailures.noRoom(spec.number()));
      return;
    }
    TracedEntry traced = TracedEntry.of(payload, pending);
    if (traced != null) {
      tell(traced);
    }
    var unused =
        member
            .propose(Operation.proposed(payload, pending))
            .whenComplete(
                (result, failure) -> {
                  parts.room().release(bytes);
                  proposed(pending, failure);
                });
  }

  /** Before the entry: a replica applies it only after another word of this one. */
  private void tell(TracedEntry entry) {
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

  /** What has succeeded was handed to the replica when it was committed. */
  private void proposed(PendingEntry pending, @Nullable Throwable failure) {
    if (failure != null) {
      KvException why = RaftFailures.of(spec.number(), failure);
      if (why.outcome() == Outcome.NOT_APPLIED) {
        pending.rejected(why);
      } else {
        pending.inDoubt(why);
      }
    }
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return telling(
        member.group().readIndex(),
        failure -> {
          KvException why = RaftFailures.of(spec.number(), failure);
          return KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
        });
  }

  /** Returns what a future comes to, with a failure as callers are to be told. */
  private static CompletableFuture<Long> telling(
      CompletableFuture<Long> future, Function<Throwable, KvException> why) {
    CompletableFuture<Long> told = new CompletableFuture<>();
    var unused =
        future.whenComplete(
            (index, failure) -> {
              if (failure == null) {
                told.complete(index);
              } else {
                told.completeExceptionally(why.apply(failure));
              }
            });
    return told;
  }

  private CompletableFuture<Long> acquireIndex() {
    if (member.leads()) {
      return readIndex();
    }
    NodeId leader = member.leader();
    if (leader == null) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "group " + spec.number() + " has no known leader now"));
    }
    long deadline = parts.platform().clock().nanos() + READ_INDEX_TIMEOUT.toNanos();
    return parts.peers().readIndex(leader.name(), spec.number(), deadline);
  }

  /** Returns the engine in use. It is closed when a snapshot replaces it. */
  public StorageEngine engine() {
    return engine.engine();
  }

  /** Returns what applies the entries of the group. */
  public Replica replica() {
    return replica;
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    if (query instanceof Query.ReadChanges watched) {
      return replica
          .changes(watched)
          .thenApply(
              part ->
                  new ReadResult(
                      1, new Response.Changes(query.keyspace(), List.of(AnswerBudget.fit(part)))));
    }
    CompletableFuture<Long> ready =
        switch (consistency) {
          case LINEARIZABLE -> replica.linearizable(deadlineNanos);
          case SEQUENTIAL -> sequential(seen, deadlineNanos);
          case EVENTUAL -> CompletableFuture.completedFuture(0L);
          default ->
              CompletableFuture.failedFuture(
                  KvException.notApplied(
                      ErrorCode.UNSUPPORTED,
                      "consistency %s in a pool of mode raft (expected: LINEARIZABLE, SEQUENTIAL or"
                              .formatted(consistency)
                          + " EVENTUAL)"));
        };
    Clock clock = parts.platform().clock();
    BooleanSupplier late = () -> deadlineNanos - clock.nanos() <= 0;
    return replica.readWhen(
        ready,
        machine -> {
          if (consistency != Consistency.EVENTUAL && machine.isHeld(query)) {
            throw replica.held();
          }
          Response response = machine.read(query, replica.now(), late);
          // Asked for afterwards, so that it is not behind what was read.
          return new ReadResult(machine.visibleIndex(), response);
        });
  }

  /** One that is cut off may be behind for long: then its caller is to ask another one. */
  private CompletableFuture<Long> sequential(long seen, long deadlineNanos) {
    long timeout = parts.platform().clock().nanos() + SEQUENTIAL_TIMEOUT.toNanos();
    if (deadlineNanos - timeout <= 0) {
      return replica.sequential(seen, deadlineNanos);
    }
    return telling(replica.sequential(seen, timeout), failure -> behind(seen, failure));
  }

  private KvException behind(long seen, Throwable failure) {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "group %s: this replica has applied entry %s (expected: %s, which the session has seen)"
            .formatted(spec.number(), replica.appliedIndex(), seen),
        failure);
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

  private boolean holdsState(long index) {
    return transfer.reaches(index);
  }

  /** Returns up to where entries are applied, or -1 while another state takes this one's place. */
  public long learnt() {
    return transfer.isInFlight() ? -1 : replica.appliedIndex();
  }

  /** Returns how the replica is doing. */
  public ReplicaStatus status() {
    NodeId leader = member.leader();
    return new ReplicaStatus(
        spec.number(),
        spec.pool(),
        role(),
        leader == null ? null : leader.name(),
        member.term(),
        log.lastIndex(),
        replica.committedIndex(),
        replica.appliedIndex(),
        log.state().trimMark().index(),
        engine.diskBytes(),
        transfer.isInFlight());
  }

  /** Returns the state that entries are applied to, to be asked what is in memory. */
  public KeyspaceStateMachine machine() {
    return replica.machine().orElseGet(engine::machine);
  }

  private ReplicaStatus.Role role() {
    return switch (member.role()) {
      case LEADER -> ReplicaStatus.Role.LEADER;
      case CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
      case LEARNER -> ReplicaStatus.Role.LEARNER;
      case FOLLOWER -> ReplicaStatus.Role.FOLLOWER;
    };
  }

  /** Looks for what is due. Call it every 10 to 50 ms. */
  public void tick() {
    replica.tick();
    snapshots.tick();
    history.tick(member);
  }

  /**
   * Ceases to take part, ends what is under way, and closes the engine, which makes durable what it
   * holds. Blocks; the loop goes on turning meanwhile. May be called twice.
   */
  @Override
  public void close() {
    close(true);
  }

  private void close(boolean willReopen) {
    parts.router().leave(member.group());
    transfer.stop();
    if (willReopen) {
      history.save();
    }
    replica.close();
    parts.loop().await(member.group().terminate());
    snapshots.close();
    engine.close();
  }

  /** Closes the replica and removes all that is left of it, in the log and on the disk. */
  public void destroy() {
    close(false);
    parts.log().forget(spec.number());
    // Or a restart could find the group, and nothing in its engine.
    parts.log().sync();
    home.destroy();
  }
}
