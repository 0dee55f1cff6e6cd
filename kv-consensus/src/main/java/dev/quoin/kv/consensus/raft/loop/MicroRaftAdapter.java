package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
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
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReportListener;
import io.microraft.transport.Transport;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A group's share of a loop: its executor and its transport, as MicroRaft wants them. */
final class MicroRaftAdapter implements RaftNodeExecutor, Transport {
  /** For how long a replica that takes the state over is waited for; it says so ten times. */
  private static final long HELPING_NANOS = 1_000_000_000;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final RaftLoop loop;
  private final MarkedStateMachine machine;
  private final Random random;

  /** Set once, before the node starts. */
  private NodeState state;

  private MicroRaftFixes defects;
  private Majority majority;
  private OverwrittenPromotion promotion;

  /** Whether the next task belongs to what the loop is doing, and is not to wait. */
  private boolean delivering;

  /** Whether the disk has no room for the entries of the request that is dealt with. */
  private boolean full;

  /** Whether the request that is dealt with was relayed by a learner. */
  private boolean takingRelayed;

  /** The quorum round that was answered last. */
  private long answeredQuery;

  /** When a replica last said that it takes the state over. */
  private long helpedAtNanos;

  @SuppressWarnings("NullAway.Init") // the node needs its lane before there is a node
  MicroRaftAdapter(RaftLoop loop, MarkedStateMachine machine, Random random) {
    this.loop = loop;
    this.machine = machine;
    this.random = random;
    this.helpedAtNanos = loop.clock().nanos() - HELPING_NANOS;
  }

  void belongsTo(RaftNode node, NodeState inside) {
    state = inside;
    defects = new MicroRaftFixes(inside);
    majority = new Majority(inside);
    promotion = new OverwrittenPromotion(inside);
    inside.onFlushed(() -> majority.released().forEach(answer -> hand(node, answer)));
  }

  /**
   * Hands a message to the node, which deals with it before this returns. In a turn of the loop.
   */
  void deliver(RaftNode node, RaftMessage message) {
    if (EarlyAck.isOfOneWithoutState(message)) {
      helpedAtNanos = loop.clock().nanos();
    }
    boolean isFull = message instanceof AppendEntriesRequest entries && !hasRoomFor(entries);
    RaftMessage mended =
        defects.inbound(isFull ? withoutEntries((AppendEntriesRequest) message) : message);
    if (mended != null) {
      full = isFull;
      takingRelayed = OverwrittenPromotion.isRelayed(mended);
      majority.heard(mended).forEach(one -> hand(node, one));
      defects.delivered();
      if (takingRelayed) {
        takingRelayed = false;
        state.forgetLeader(mended.getSender());
      }
      if (mended instanceof AppendEntriesSuccessResponse answer) {
        state.resumeAppending(answer);
      } else if (mended instanceof PreVoteRequest request) {
        RaftMessage relayed = promotion.relay(node.getLocalEndpoint(), request);
        if (relayed != null) {
          send(request.getSender(), relayed);
        }
      }
      full = false;
    }
  }

  private boolean hasRoomFor(AppendEntriesRequest request) {
    long bytes = 0;
    for (LogEntry entry : request.getLogEntries()) {
      bytes += RaftCodec.length(entry.getOperation());
    }
    return request.getLogEntries().isEmpty() || loop.hasRoom(bytes);
  }

  /** What a follower without room is told: who leads, and what is committed of what it has. */
  private RaftMessage withoutEntries(AppendEntriesRequest request) {
    long previous = request.getPreviousLogIndex();
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(request.getPreviousLogTerm())
        // MicroRaft takes the lesser of this and the predecessor, even if more is committed here.
        .setCommitIndex(previous >= state.commitIndex() ? request.getCommitIndex() : 0)
        .setLogEntries(List.of())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  private void hand(RaftNode node, RaftMessage message) {
    delivering = true;
    node.handle(message);
    delivering = false;
  }

  /**
   * Returns a listener that mends the log after a snapshot, and skips the reports in which a
   * relaying learner passes for the leader.
   */
  RaftNodeReportListener filtered(RaftNodeReportListener reports) {
    return report -> {
      if (report.getReason() == RaftNodeReport.RaftNodeReportReason.TAKE_SNAPSHOT) {
        state.skipDroppedEntries();
      }
      if (!takingRelayed) {
        reports.accept(report);
      }
    };
  }

  /** Cuts the log at what is committed now. In a task of the loop's own. */
  void cut(RaftNode node) {
    delivering = true;
    var unused = node.takeSnapshot();
    delivering = false;
  }

  /** Returns whether another replica takes over the state that this leader offers. */
  boolean isHelping() {
    return loop.clock().nanos() - helpedAtNanos < HELPING_NANOS;
  }

  @Override
  public void execute(Runnable task) {
    if (delivering && loop.isTurning()) {
      delivering = false;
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
   * MicroRaft gives its periods in seconds, and in other units what must be exact.
   *
   * <p>It spreads the ends of elections by a tenth of a second, of which the loop's scale leaves
   * too little: two candidates would go on to take each other's votes.
   */
  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    long nanos = unit.toNanos(delay);
    if (NodeState.isElectionTimeout(task)) {
      int term = state.term();
      loop.schedule(() -> state.endCandidacy(term), nanos + random.nextLong(nanos), false);
    } else if (NodeState.isHeartbeat(task)) {
      loop.schedule(
          () -> {
            state.stepDownWithoutMajority();
            task.run();
            loop.releaseHeartbeats();
          },
          nanos,
          true);
    } else {
      loop.schedule(task, nanos, unit == TimeUnit.SECONDS);
    }
  }

  /**
   * A request of a leader promises nothing of its own: its entries count once they are flushed.
   * Everything else tells of a vote, a term or entries that must not be forgotten.
   */
  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    boolean promises =
        !(message instanceof AppendEntriesRequest || message instanceof InstallSnapshotRequest);
    RaftMessage mended = defects.outbound(message);
    if (message instanceof InstallSnapshotResponse request
        && !machine.holds(request.getSnapshotIndex())) {
      state.forgetOffer();
      mended = EarlyAck.of(request);
    }
    if (full && mended instanceof AppendEntriesSuccessResponse answer) {
      // It is asked again after a pause, and not at once.
      mended = EarlyAck.of(answer);
    }
    if (mended instanceof AppendEntriesSuccessResponse answer) {
      answerQuery(target, answer);
    }
    loop.send(target, mended, promises);
  }

  /**
   * A leader that asks whether it still leads need not wait for entries to be durable: it is told
   * at once, by an answer that says nothing of them. Those who elected it have made that durable.
   */
  private void answerQuery(RaftEndpoint target, AppendEntriesSuccessResponse answer) {
    long query = answer.getQuerySequenceNumber();
    if (query != 0 && query != answeredQuery && !loop.isDurable()) {
      loop.send(target, EarlyAck.of(answer), false);
    }
    answeredQuery = query;
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return loop.isReachable(endpoint);
  }
}
