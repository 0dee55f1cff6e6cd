package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReportListener;
import io.microraft.transport.Transport;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Implements MicroRaft's executor and transport for one group on top of a shared loop. */
final class MicroRaftAdapter implements RaftNodeExecutor, Transport {
  /** How long a follower counts as fetching a snapshot after it last said so: ten heartbeats. */
  private static final long FETCH_TIMEOUT_NANOS = 1_000_000_000;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final RaftLoop loop;
  private final MarkedStateMachine machine;
  private final Random random;
  private final KnownCommit knownCommit = new KnownCommit();

  /** Set once, before the node starts. */
  private NodeState state;

  private MicroRaftFixes fixes;
  private Majority majority;
  private Heartbeat heartbeat;
  private OverwrittenPromotion promotion;
  private VoterCheck voterCheck;

  /** Whether to run the next submitted task inline instead of queuing it. */
  private boolean runInline;

  /** Whether the disk lacks space for the entries of the request being handled. */
  private boolean diskFull;

  /** Whether the request being handled was relayed by a learner. */
  private boolean handlingRelayed;

  /** The last read round that this follower responded to. */
  private long lastConfirmedQuery;

  /** When a follower last reported that it is fetching a snapshot. */
  private long fetchReportedAtNanos;

  @SuppressWarnings(
      "NullAway.Init") // the adapter is needed to build the node, so attach() sets the rest
  MicroRaftAdapter(RaftLoop loop, MarkedStateMachine machine, Random random) {
    this.loop = loop;
    this.machine = machine;
    this.random = random;
    this.fetchReportedAtNanos = loop.clock().nanos() - FETCH_TIMEOUT_NANOS;
  }

  void attach(RaftNode node, NodeState nodeState) {
    state = nodeState;
    fixes = new MicroRaftFixes(nodeState);
    majority = new Majority(nodeState);
    heartbeat = new Heartbeat(loop, nodeState, random);
    promotion = new OverwrittenPromotion(nodeState);
    voterCheck = new VoterCheck((Long) node.getGroupId(), nodeState);
    nodeState.onFlushed(
        () -> majority.released().forEach(response -> handleInline(node, response)));
  }

  /**
   * Delivers a message, which the node handles before this method returns. Drops it if the node has
   * not started, because its state is incomplete until then. Call it on the loop.
   */
  void deliver(RaftNode node, RaftMessage message) {
    if (node.getStatus() == RaftNodeStatus.INITIAL) {
      return;
    }
    if (EarlyAck.isAwaitingSnapshot(message)) {
      fetchReportedAtNanos = loop.clock().nanos();
    }
    boolean isFull = message instanceof AppendEntriesRequest entries && !hasRoomFor(entries);
    RaftMessage fixed =
        fixes.inbound(isFull ? withoutEntries((AppendEntriesRequest) message) : message);
    if (fixed instanceof AppendEntriesRequest request && OverwrittenPromotion.isRelayed(request)) {
      fixed = promotion.receive(request);
    }
    if (fixed != null) {
      diskFull = isFull;
      handlingRelayed = OverwrittenPromotion.isRelayed(fixed);
      majority.receive(fixed).forEach(each -> handleInline(node, each));
      voterCheck.after(fixed);
      heartbeat.handled(fixed);
      if (handlingRelayed) {
        handlingRelayed = false;
        state.forgetLeader(fixed.getSender());
      } else {
        knownCommit.handled(fixed, state);
      }
      if (fixed instanceof AppendEntriesSuccessResponse response) {
        state.resumeAppending(response);
      } else if (fixed instanceof PreVoteRequest request) {
        RaftMessage relayed = promotion.relay(node.getLocalEndpoint(), request);
        if (relayed != null) {
          send(request.getSender(), relayed);
        }
      }
      diskFull = false;
    }
  }

  private boolean hasRoomFor(AppendEntriesRequest request) {
    long bytes = 0;
    for (LogEntry entry : request.getLogEntries()) {
      bytes += RaftCodec.length(entry.getOperation());
    }
    return request.getLogEntries().isEmpty() || loop.hasRoom(bytes);
  }

  /**
   * Strips the entries from a request, for a follower whose disk is full. The follower still learns
   * the leader and the commit index.
   */
  private RaftMessage withoutEntries(AppendEntriesRequest request) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(request.getPreviousLogIndex())
        .setPreviousLogTerm(request.getPreviousLogTerm())
        .setCommitIndex(request.getCommitIndex())
        .setLogEntries(List.of())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  private void handleInline(RaftNode node, RaftMessage message) {
    runInline = true;
    node.handle(message);
    runInline = false;
  }

  /**
   * Wraps a listener to fix the log's start after each snapshot, to halt the loop if MicroRaft
   * terminates the node after a failure, and to skip reports that name a relaying learner as the
   * leader.
   */
  RaftNodeReportListener filtered(RaftNodeReportListener reports) {
    return report -> {
      if (report.getReason() == RaftNodeReport.RaftNodeReportReason.TAKE_SNAPSHOT) {
        state.skipDroppedEntries();
      } else if (report.getReason() == RaftNodeReport.RaftNodeReportReason.FATAL_FAILURE) {
        loop.haltAfterFailureOf(report.getGroupId());
      }
      if (!handlingRelayed) {
        reports.accept(report);
      }
    };
  }

  KnownCommit knownCommit() {
    return knownCommit;
  }

  /** Implements {@link RaftGroup#expireLeader}. Call it on the loop. */
  void expireLeader(RaftEndpoint leader) {
    heartbeat.expire(leader);
  }

  /** Takes a snapshot at the current commit index. Must run as a separate task on the loop. */
  void snapshotNow(RaftNode node) {
    runInline = true;
    var _ = node.takeSnapshot();
    runInline = false;
  }

  /** Returns whether a follower is fetching the snapshot that this leader offers. */
  boolean isFollowerFetching() {
    return loop.clock().nanos() - fetchReportedAtNanos < FETCH_TIMEOUT_NANOS;
  }

  @Override
  public void execute(Runnable task) {
    if (runInline && loop.inLoop()) {
      runInline = false;
      task.run();
    } else {
      loop.execute(task);
    }
  }

  @Override
  public void submit(Runnable task) {
    if (NodeState.isFlush(task)) {
      loop.flush(state);
    } else {
      loop.execute(task);
    }
  }

  /**
   * Schedules a task. MicroRaft gives periodic delays in seconds, and only those are aligned.
   *
   * <p>Election timeouts get extra jitter. MicroRaft's own 100 ms is too little on the scaled
   * clock, so two candidates would keep splitting the vote.
   */
  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    long nanos = unit.toNanos(delay);
    if (NodeState.isElectionTimeout(task)) {
      scheduleElectionTimeout(nanos, random.nextLong(nanos));
    } else if (NodeState.isHeartbeat(task)) {
      heartbeat.schedule(task);
    } else if (NodeState.isTransferRetry(task)) {
      loop.schedule(state.duringTransfer(task), nanos, true);
    } else {
      loop.schedule(task, nanos, unit == TimeUnit.SECONDS);
    }
  }

  /**
   * Extends the timeout if the candidate's own sync shows that it is too short. The vote requests
   * leave after that sync, and a voter may need two more, so no election would finish on slow
   * disks.
   */
  private void scheduleElectionTimeout(long nanos, long jitterNanos) {
    int term = state.term();
    long beganMillis = loop.raftClock().millis();
    loop.whenDurable(() -> {
      long syncNanos = TimeUnit.MILLISECONDS.toNanos(loop.raftClock().millis() - beganMillis);
      // A longer timeout also prolongs split votes, so a moderately slow disk keeps the usual
      // one.
      boolean isSlow = syncNanos > nanos / 4 * 3;
      long left = nanos + jitterNanos + (isSlow ? 2 * syncNanos : -syncNanos);
      loop.schedule(() -> state.endCandidacy(term), left, false);
    });
  }

  /**
   * Sends a leader's requests immediately, because its entries only count once they are flushed,
   * and because it must be able to hand over while its disk hangs. Every other message vouches for
   * a vote, a term or entries, and waits until they are durable.
   */
  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    if (handlingRelayed && message instanceof AppendEntriesSuccessResponse) {
      // The learner could lead this term by the time it arrives, and count it as a match.
      return;
    }
    if (message instanceof AppendEntriesSuccessResponse response
        && heartbeat.defers(target, response)) {
      return;
    }
    boolean afterSync =
        !(message instanceof AppendEntriesRequest
            || message instanceof InstallSnapshotRequest
            || message instanceof TriggerLeaderElectionRequest);
    RaftMessage fixed = fixes.outbound(message);
    if (message instanceof InstallSnapshotResponse request
        && !machine.hasState(request.getSnapshotIndex())) {
      fixed = EarlyAck.of(request);
    }
    if (diskFull && fixed instanceof AppendEntriesSuccessResponse response) {
      // Acknowledge no entries, so that the leader backs off before it retries.
      fixed = EarlyAck.of(response);
    }
    if (fixed instanceof AppendEntriesSuccessResponse response) {
      confirmLeadership(target, response);
    }
    loop.send(target, fixed, afterSync);
  }

  /**
   * Confirms leadership for a read with an {@link EarlyAck}, so that the read does not wait for a
   * sync. This is safe because the votes that elected the leader are already durable.
   */
  private void confirmLeadership(RaftEndpoint target, AppendEntriesSuccessResponse response) {
    long query = response.getQuerySequenceNumber();
    if (query != 0 && query != lastConfirmedQuery && !loop.isDurable()) {
      loop.send(target, EarlyAck.of(response), false);
    }
    lastConfirmedQuery = query;
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return loop.isReachable(endpoint);
  }
}
