package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.SharedReads;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** One replica of a {@link SimulatedGroup}, from a start to the next crash. */
final class SimulatedReplica {
  private static final long GROUP = 1;
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);
  private static final int TIME_SCALE = 10;

  final NodeId id;
  final MemoryDisk disk;
  final GroupLog log;
  final HashMachine machine;
  final GroupMember member;
  final RaftGroup raft;
  final SharedReads reads;

  /** The leader changes that the member has reported, each as "leader in term". */
  final List<String> leaderChanges = new ArrayList<>();

  /** The failures that the loop has reported as the cause of a halt. */
  final List<Throwable> halts = new ArrayList<>();

  /** The time until which the Raft loop gets no CPU, while the threads that serve reads do. */
  long stalledUntilNanos;

  /** Whether the disk has no space for new entries. */
  boolean isDiskFull;

  /** Whether every sync fails. Only then may the loop halt. */
  boolean isDiskBroken;

  /** The exclusive upper bound of the random time that a sync usually takes. */
  long syncBoundNanos = 1_000_000;

  /** The time that each sync takes in addition to the usual one. */
  long syncDelayNanos;

  /** How long it takes to fetch the state of a snapshot. */
  long fetchNanos;

  private final SimulatedGroup group;
  private final RaftLoop loop;
  private boolean isRunning = true;
  private Cancellable nextTurn = () -> {};
  private long nextTurnNanos = Long.MAX_VALUE;

  /** The snapshot whose state is being fetched, and when it will have arrived. */
  private long fetchingIndex;

  private long fetchEndNanos;

  /** The index up to which this replica has the state of snapshots. */
  private long fetchedIndex;

  SimulatedReplica(SimulatedGroup group, NodeId id, MemoryDisk disk) {
    this.group = group;
    this.id = id;
    this.disk = disk;
    SharedLog shared = SharedLog.open(disk, SharedLog.MIN_TARGET_BYTES);
    this.log = shared.group(GROUP);
    // The snapshots hold the whole state, so the log never has to wait for an engine.
    log.appliedDurably(Long.MAX_VALUE);
    this.fetchedIndex = log.state().snapshot().index();
    Network.Port port = group.network.connect(id);
    this.loop =
        new RaftLoop(group.time, TIME_SCALE, barrier(shared), this::startSync, port, this::halted);
    loop.onWork(() -> turnIn(0));
    this.machine =
        new HashMachine(index -> group.checks.applied(this, index), this::installed, this::fetch);
    RaftMember opened =
        RaftMember.of(
            this::open, port.router, (leader, term) -> leaderChanges.add(leader + " in " + term));
    this.member = opened.member();
    this.raft = opened.raft();
    this.reads = new SharedReads(member, node -> askStanding(new NodeId(node)), group.time);
    port.router.join(raft);
  }

  private void halted(Throwable cause) {
    halts.add(cause);
    if (!isDiskBroken) {
      group.checks.fail(id + " halted", cause);
    }
  }

  private CompletableFuture<Standing> askStanding(NodeId other) {
    CompletableFuture<Standing> response = new CompletableFuture<>();
    Cancellable timeout =
        group.time.schedule(
            () -> response.completeExceptionally(new TimeoutException()), CALL_TIMEOUT);
    group.network.carry(
        id,
        other,
        () -> {
          Standing standing =
              group.isRunning(other) ? group.replica(other).reads.standing() : Standing.NONE;
          group.network.carry(
              other,
              id,
              () -> {
                timeout.cancel();
                response.complete(standing);
              });
        });
    return response;
  }

  /** Starts the Raft node. As on a real node, messages can arrive before that. */
  void start() {
    var _ =
        raft.start()
            .whenComplete((done, failure) -> {
              if (failure != null) {
                group.checks.fail(id + " failed to start", failure);
              }
            });
  }

  private RaftGroup open(RaftNodeReportListener reports) {
    GroupStore store =
        new GroupStore(new StoredGroup(log), new PayloadBudget(() -> Long.MAX_VALUE));
    RaftGroup.Parts parts = new RaftGroup.Parts(store, machine, group.random::nextLong, reports);
    RestoredRaftState restored = RestoredGroup.of(log.group(), new StoredGroup(log));
    return restored == null
        ? RaftGroup.create(
            GROUP, loop, group.options, parts, new RaftId(id), RaftId.wrap(group.founders))
        : RaftGroup.restore(GROUP, loop, group.options, parts, restored);
  }

  private Barrier barrier(SharedLog shared) {
    return new Barrier() {
      @Override
      public long written() {
        return shared.written();
      }

      @Override
      public boolean hasRoom(long bytes) {
        return !isDiskFull;
      }

      @Override
      public void sync() {
        if (isDiskBroken) {
          throw new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk is broken");
        }
        shared.sync();
      }
    };
  }

  private void startSync(Runnable task) {
    Runnable sync = disk.beginSync(task);
    var _ =
        group.time.schedule(
            () -> {
              if (isRunning) {
                sync.run();
              }
            },
            Duration.ofNanos(syncDelayNanos + group.random.nextLong(syncBoundNanos)));
  }

  private void turnIn(long nanos) {
    long now = group.time.nanos();
    if (isRunning && nanos < nextTurnNanos - now) {
      nextTurn.cancel();
      nextTurnNanos = now + nanos;
      nextTurn = group.time.schedule(this::turn, Duration.ofNanos(nanos));
    }
  }

  private void turn() {
    nextTurnNanos = Long.MAX_VALUE;
    if (group.time.nanos() < stalledUntilNanos) {
      turnIn(stalledUntilNanos - group.time.nanos());
      return;
    }
    loop.runTurn();
    if (hasStarted()) {
      group.checks.afterTurn(this);
    }
    turnIn(loop.nanosUntilWork());
  }

  private boolean fetch(long index) {
    if (fetchingIndex <= fetchedIndex && index > fetchedIndex) {
      fetchingIndex = index;
      fetchEndNanos = group.time.nanos() + fetchNanos;
    }
    if (group.time.nanos() >= fetchEndNanos) {
      // The other replica sends its current state, which covers any snapshot that it has offered.
      fetchedIndex = Math.max(fetchedIndex, Math.max(fetchingIndex, index));
    }
    return index <= fetchedIndex;
  }

  private void installed(long index) {
    if (index > fetchedIndex) {
      group.checks.fail(id + " installed snapshot " + index + " before it had the state");
    }
    group.checks.installed(this, index);
  }

  boolean hasStarted() {
    return raft.node().getStatus() != RaftNodeStatus.INITIAL;
  }

  void stop() {
    isRunning = false;
    nextTurn.cancel();
    group.network.disconnect(id);
  }

  /** Takes a snapshot and drops the entries up to {@code index}, as a node whose log is full. */
  void compactUpTo(long index, NodeId... absent) {
    member.consensus().compact(index, List.of(absent));
  }

  /** Returns MicroRaft's state, which the caller must not change. */
  RaftState state() {
    return ((RaftNodeImpl) raft.node()).state();
  }

  long lastIndex() {
    return log.lastIndex();
  }

  long commitIndex() {
    return state().commitIndex();
  }

  long snapshotIndex() {
    return log.state().snapshot().index();
  }

  @Override
  public String toString() {
    return "%s: %s in term %s, snapshot %s, commit index %s, last index %s, voters %s of %s"
        .formatted(
            id,
            state().role(),
            member.term(),
            snapshotIndex(),
            commitIndex(),
            lastIndex(),
            member.voters(),
            member.members());
  }
}
