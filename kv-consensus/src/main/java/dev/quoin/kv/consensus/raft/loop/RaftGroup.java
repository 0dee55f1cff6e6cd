package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.RandomSource;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.impl.statemachine.InternalCommitAware;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReportListener;
import io.microraft.statemachine.StateMachine;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * This node's Raft instance for one group, running on a shared loop. Thread-safe.
 *
 * <p>Futures complete on the loop thread, so their callbacks must not block.
 */
public final class RaftGroup {
  /**
   * The dependencies of a Raft instance.
   *
   * @param store writes to the log that the loop's {@link Barrier} syncs; its {@code flush} must do
   *     nothing
   * @param machine runs on the loop, and must halt the loop if it fails, because MicroRaft would
   *     treat an exception as a result and continue
   * @param random randomizes election timeouts
   * @param reports receives role, term and membership changes on the loop
   */
  public record Parts(
      RaftStore store, StateMachine machine, RandomSource random, RaftNodeReportListener reports) {}

  private final long id;
  private final RaftLoop loop;
  private final MicroRaftAdapter adapter;
  private final RaftNode node;
  private final NodeState state;
  private final GroupOptions options;

  /** The last term in which this node has committed an entry as the leader. */
  private volatile int ledTerm = -1;

  /** The index of the last committed operation. It is set before anyone learns of the commit. */
  private volatile long commitIndex;

  /** Whether a snapshot task is queued. Confined to the loop thread. */
  private boolean snapshotQueued;

  private RaftGroup(
      long id, RaftLoop loop, GroupOptions options, Parts parts, RaftNodeBuilder builder) {
    this.id = id;
    this.loop = loop;
    this.options = options;
    ReadIndexStateMachine machine = new ReadIndexStateMachine(parts.machine(), this::committed);
    Random random = new Random(parts.random().nextLong());
    this.adapter = new MicroRaftAdapter(loop, machine, random);
    SoleVoterStore store = new SoleVoterStore(parts.store(), loop);
    this.node =
        builder
            .setGroupId(id)
            .setConfig(options.toConfig())
            .setExecutor(adapter)
            .setTransport(adapter)
            .setStore(store)
            .setStateMachine(machine)
            .setRaftNodeReportListener(adapter.filtered(parts.reports()))
            .setRandom(random)
            .setClock(loop.raftClock())
            .build();
    this.state = new NodeState(node);
    store.attach(state);
    adapter.attach(node, state);
  }

  /**
   * Creates an instance with an empty log.
   *
   * @param members the group's initial members, which are the same on every replica and exclude
   *     replicas that join later
   */
  public static RaftGroup create(
      long id,
      RaftLoop loop,
      GroupOptions options,
      Parts parts,
      RaftEndpoint self,
      Collection<RaftEndpoint> members) {
    return new RaftGroup(
        id,
        loop,
        options,
        parts,
        RaftNode.newBuilder().setLocalEndpoint(self).setInitialGroupMembers(members));
  }

  /** Creates an instance that resumes from persisted state. */
  public static RaftGroup restore(
      long id, RaftLoop loop, GroupOptions options, Parts parts, RestoredRaftState restored) {
    return new RaftGroup(
        id, loop, options, parts, RaftNode.newBuilder().setRestoredState(restored));
  }

  /**
   * Publishes a commit, and schedules a snapshot every {@code snapshotEvery} commits, except while
   * a follower is fetching one. Otherwise a slow transfer would always finish after the entries
   * that follow it are gone.
   */
  private void committed(long index) {
    if (state.isLeader()) {
      loop.expectCommitNotices();
    }
    commitIndex = index;
    if (ledTerm != state.term() && state.isLeader() && state.contains(index, state.term())) {
      ledTerm = state.term();
    }
    if (ledTerm == state.term()) {
      adapter.knownCommit().record(index);
    }
    if (!snapshotQueued
        && index - state.snapshotIndex() >= options.snapshotEvery()
        && !adapter.isFollowerFetching()) {

      snapshotQueued = true;
      loop.execute(this::snapshotNow);
    }
  }

  private void snapshotNow() {
    snapshotQueued = false;
    adapter.snapshotNow(node);
  }

  /**
   * Compacts the log up to {@code index} or the commit index, however few entries that frees. A
   * leader skips this while another member is behind. Does not block.
   *
   * @param absent members not to wait for; they will need a snapshot when they return
   */
  public void compactUpTo(long index, Collection<? extends RaftEndpoint> absent) {
    loop.execute(() -> {
      long last = Math.min(index, state.commitIndex());
      // A member behind the snapshot can only catch up from an entry that is still here.
      long needed =
          Math.max(
              Math.min(last + 1, state.commitIndex()),
              state.commitIndex() - options.maxPerRequest());
      if (!state.isTerminal() && !state.leadsMemberBehind(needed, absent)) {
        if (state.snapshotIndex() < last) {
          adapter.snapshotNow(node);
        }
        state.dropUpTo(last);
      }
    });
  }

  public long id() {
    return id;
  }

  public RaftLoop loop() {
    return loop;
  }

  /** Returns the Raft node, for proposals, membership and reports. */
  public RaftNode node() {
    return node;
  }

  /** Starts participating in the group. The future fails if the node cannot start. */
  public CompletableFuture<?> start() {
    return node.start();
  }

  /** Stops participating in the group and fails pending proposals. Leaves the store unchanged. */
  public CompletableFuture<?> terminate() {
    return node.terminate();
  }

  /**
   * Returns the commit index if this node has committed an entry as leader of a term, or else 0.
   */
  public long commitIndexAsLeader(int term) {
    return ledTerm == term ? commitIndex : 0;
  }

  /**
   * Returns the highest index that a leader is known to have committed, which may be beyond the
   * local log. Returns 0 until a leader has reported one, and while it offers a snapshot.
   */
  public long knownCommitIndex() {
    return adapter.knownCommit().index();
  }

  /**
   * Treats a leader as timed out, unless it has been replaced. This is safe even if it is alive,
   * because the other voters then reject the pre-vote, and no read depends on the timeout.
   */
  public void expireLeader(RaftEndpoint leader) {
    loop.execute(() -> adapter.expireLeader(leader));
  }

  /** Handles a message from another replica. Must be called on the loop. */
  public void receive(RaftMessage message) {
    adapter.deliver(node, message);
  }

  /**
   * Confirms leadership with a majority and returns a commit index taken after this call. A read
   * that waits until that index is applied sees every write acknowledged before the call. Calls
   * made during a round share the next round.
   *
   * <p>Fails with MicroRaft's exceptions if this node is not the leader or loses leadership.
   */
  public CompletableFuture<Long> readIndex() {
    return node.<Long>query(
            ReadIndexStateMachine.READ_INDEX_QUERY,
            QueryPolicy.LINEARIZABLE,
            Optional.empty(),
            Optional.empty())
        .thenApply(Ordered::getResult);
  }

  /**
   * Wraps a group's state machine to answer read index queries with the commit index. Forwards
   * MicroRaft's internal commits if the delegate is {@link InternalCommitAware}.
   */
  private static final class ReadIndexStateMachine
      implements MarkedStateMachine, InternalCommitAware {
    /** The query that returns the commit index. */
    static final Object READ_INDEX_QUERY = new Object();

    private final StateMachine delegate;
    private final LongConsumer committed;

    /** Wraps {@code delegate}, and reports each committed index to {@code committed}. */
    ReadIndexStateMachine(StateMachine delegate, LongConsumer committed) {
      this.delegate = delegate;
      this.committed = committed;
    }

    @Override
    public Object runOperation(long commitIndex, Object operation) {
      if (operation == READ_INDEX_QUERY) {
        return commitIndex;
      }
      committed.accept(commitIndex);
      return delegate.runOperation(commitIndex, operation);
    }

    @Override
    public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
      delegate.takeSnapshot(commitIndex, chunks);
    }

    @Override
    public void installSnapshot(long commitIndex, List<Object> chunks) {
      delegate.installSnapshot(commitIndex, chunks);
    }

    @Override
    public boolean hasState(long index) {
      return !(delegate instanceof MarkedStateMachine marked) || marked.hasState(index);
    }

    @Override
    public Object getNewTermOperation() {
      return delegate.getNewTermOperation();
    }

    @Override
    public void onInternalCommit(long commitIndex) {
      if (delegate instanceof InternalCommitAware aware) {
        aware.onInternalCommit(commitIndex);
      }
    }
  }
}
