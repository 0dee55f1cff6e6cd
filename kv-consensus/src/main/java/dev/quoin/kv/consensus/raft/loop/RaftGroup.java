package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.RandomSource;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReportListener;
import io.microraft.statemachine.StateMachine;
import java.util.Collection;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one group, on its loop. Thread-safe.
 *
 * <p>Its futures are completed on the loop, in a turn: what depends on them must not block.
 */
public final class RaftGroup {
  /**
   * What a replica is made of, beside its state.
   *
   * @param store keeps its log in what the loop's {@link Barrier} syncs; its {@code flush} has to
   *     do nothing
   * @param machine is called on the loop. It answers every failure of its own by halting the loop:
   *     MicroRaft would take an exception for a result, and go on
   * @param random decides elections
   * @param reports is told of changes of role, term and members, on the loop
   */
  public record Parts(
      RaftStore store, StateMachine machine, RandomSource random, RaftNodeReportListener reports) {}

  private final long id;
  private final RaftLoop loop;
  private final MicroRaftAdapter lane;
  private final RaftNode node;
  private final NodeState state;
  private final GroupOptions options;

  /** Whether the log is about to be cut; of the loop. */
  private boolean cutting;

  /** The query under way and the one that follows it; MicroRaft may answer two at once stale. */
  private @Nullable CompletableFuture<Long> asking;

  private @Nullable CompletableFuture<Long> askingNext;

  private RaftGroup(
      long id, RaftLoop loop, GroupOptions options, Parts parts, RaftNodeBuilder builder) {
    this.id = id;
    this.loop = loop;
    this.options = options;
    IndexAnswering machine = new IndexAnswering(parts.machine(), this::committed);
    Random random = new Random(parts.random().nextLong());
    this.lane = new MicroRaftAdapter(loop, machine, random);
    SoleVoterStore store = new SoleVoterStore(parts.store(), loop);
    this.node =
        builder
            .setGroupId(id)
            .setConfig(options.toConfig())
            .setExecutor(lane)
            .setTransport(lane)
            .setStore(store)
            .setStateMachine(machine)
            .setRaftNodeReportListener(lane.filtered(parts.reports()))
            .setRandom(random)
            .setClock(loop.raftClock())
            .build();
    this.state = new NodeState(node);
    store.belongsTo(state);
    lane.belongsTo(node, state);
  }

  /**
   * Returns a replica that begins with an empty log.
   *
   * @param members the members that the group began with, on every replica the same; one that joins
   *     later is not among them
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

  /** Returns a replica that goes on with what its store holds. */
  public static RaftGroup restore(
      long id, RaftLoop loop, GroupOptions options, Parts parts, RestoredRaftState restored) {
    return new RaftGroup(
        id, loop, options, parts, RaftNode.newBuilder().setRestoredState(restored));
  }

  /**
   * Has the log cut every so many commits, but not while another replica takes the state over:
   * where that takes longer than so many commits, what it brings would end before the log begins,
   * again and again.
   */
  private void committed(long index) {
    if (!cutting
        && index - state.snapshotIndex() >= options.snapshotEvery()
        && options.mayCutAt(index)
        && !lane.isHelping()) {

      cutting = true;
      loop.execute(this::cut);
    }
  }

  private void cut() {
    cutting = false;
    if (options.mayCutAt(state.commitIndex())) {
      lane.cut(node);
    }
  }

  /**
   * Lets go of the committed entries up to an index, however few they are. A leader keeps them
   * while another member is behind. Does not block.
   *
   * @param absent members that are not waited for, and will have to take the state over
   */
  public void cutUpTo(long index, Collection<? extends RaftEndpoint> absent) {
    loop.execute(
        () -> {
          long last = Math.min(index, state.commitIndex());
          // A member behind the snapshot can only go on from an entry that is still here.
          long needed =
              Math.max(
                  Math.min(last + 1, state.commitIndex()),
                  state.commitIndex() - options.mostPerRequest());
          if (!state.isTerminal()
              && !lane.isHelping()
              && !state.leadsMemberBehind(needed, absent)) {
            if (state.snapshotIndex() < last && options.mayCutAt(state.commitIndex())) {
              lane.cut(node);
            }
            state.dropUpTo(last);
          }
        });
  }

  /** Returns the group's number. */
  public long id() {
    return id;
  }

  /** Returns the loop it lives on. */
  public RaftLoop loop() {
    return loop;
  }

  /** Returns the Raft node, for proposals, membership and reports. */
  public RaftNode node() {
    return node;
  }

  /** Begins to take part; the future fails if it cannot. */
  public CompletableFuture<?> start() {
    return node.start();
  }

  /** Ceases to take part; what waits for a commit fails. The store stays as it is. */
  public CompletableFuture<?> terminate() {
    return node.terminate();
  }

  /** Takes a message of another replica. In a turn of the loop only. */
  public void receive(RaftMessage message) {
    lane.deliver(node, message);
  }

  /**
   * Asks a majority whether this replica still leads, and returns the commit index of a moment
   * after this call: whoever reads when that much is applied reads what every write has left that
   * was acknowledged before. All who ask while the majority is asked share the next round.
   *
   * <p>Fails with MicroRaft's exceptions if this is not the leader or does not stay it.
   */
  public CompletableFuture<Long> readIndex() {
    CompletableFuture<Long> mine;
    boolean first;
    synchronized (this) {
      first = asking == null;
      if (first) {
        asking = new CompletableFuture<>();
        mine = asking;
      } else {
        if (askingNext == null) {
          askingNext = new CompletableFuture<>();
        }
        mine = askingNext;
      }
    }
    if (first) {
      ask(mine);
    }
    return mine.copy();
  }

  private void ask(CompletableFuture<Long> answer) {
    CompletableFuture<Ordered<Long>> round =
        node.query(
            IndexAnswering.WHICH_INDEX,
            QueryPolicy.LINEARIZABLE,
            Optional.empty(),
            Optional.empty());
    var unused = round.whenComplete((ordered, failure) -> answered(answer, ordered, failure));
  }

  private void answered(
      CompletableFuture<Long> answer,
      @Nullable Ordered<Long> ordered,
      @Nullable Throwable failure) {
    CompletableFuture<Long> next;
    synchronized (this) {
      next = askingNext;
      asking = next;
      askingNext = null;
    }
    if (failure != null || ordered == null) {
      answer.completeExceptionally(
          failure != null ? failure : new IllegalStateException("no answer (expected: an index)"));
    } else {
      answer.complete(ordered.getResult());
    }
    if (next != null) {
      ask(next);
    }
  }
}
