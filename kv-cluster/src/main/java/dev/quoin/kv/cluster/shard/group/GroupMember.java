package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.consensus.Progress;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of one group: what its {@link ConsensusGroup} reports, corrected by the
 * heartbeats of other nodes. Thread-safe and non-blocking.
 */
public final class GroupMember {

  /** The voters of a membership: their majority, and the other nodes' names. */
  record Voters(
      Membership membership, boolean includesSelf, int majority, List<String> otherNodes) {
    long index() {
      return membership.index();
    }
  }

  private final long id;
  private final NodeId self;
  private final ConsensusGroup consensus;
  private final AtomicInteger latestLedTerm = new AtomicInteger();
  private volatile CompletableFuture<?> refreshed = CompletableFuture.completedFuture(null);
  private volatile Progress progress = new Progress(0, Map.of());
  private volatile @Nullable Voters voters;

  public GroupMember(long id, NodeId self, ConsensusGroup consensus) {
    this.id = id;
    this.self = self;
    this.consensus = consensus;
  }

  /**
   * Creates a member that is backed by the node's shared log and not started yet. It resumes from
   * the group's state in the log, if there is any.
   *
   * @throws KvException DAMAGED if the group's state in the log is incomplete
   */
  public static GroupMember open(
      GroupSpec spec, GroupParts parts, int snapshotEvery, GroupStateMachine machine) {
    GroupConfig config =
        new GroupConfig(spec.number(), spec.self(), spec.originalMembers(), snapshotEvery);
    StoredGroup storage = new StoredGroup(parts.log().group(spec.number()));
    return new GroupMember(
        spec.number(), spec.self(), parts.consensus().open(config, storage, machine));
  }

  /** Returns the group's number. */
  public long id() {
    return id;
  }

  public NodeId self() {
    return self;
  }

  /** Returns the member of the protocol, for proposals and for changes of the members. */
  public ConsensusGroup consensus() {
    return consensus;
  }

  /** Returns why a future of {@link #consensus} has failed. */
  KvException failureOf(Throwable thrown) {
    Throwable failure = Futures.unwrap(thrown);
    return failure instanceof KvException known
        ? known
        : KvException.inDoubt(ErrorCode.INTERNAL, "group " + id + ": " + failure, failure);
  }

  /** Returns the leader, or null if none is known. */
  public @Nullable NodeId leader() {
    boolean isOutdated = !consensus.isRunning() || consensus.term() < latestLedTerm.get();
    return isOutdated ? null : consensus.leader();
  }

  /**
   * Records that another node leads a term. The leader of an earlier term is then no longer
   * reported, even if a disk blocks the loop so that it cannot learn of the election.
   */
  public void recordLeaderOf(int term) {
    latestLedTerm.accumulateAndGet(term, Math::max);
  }

  /** Returns whether this member votes, and knows the leader. */
  public boolean participates() {
    return leader() != null && role() != Role.LEARNER && currentVoters().includesSelf();
  }

  /**
   * Returns whether this node believes that it is the leader. A partitioned leader takes a while to
   * notice that it no longer is.
   */
  public boolean leads() {
    return self.equals(leader());
  }

  public int term() {
    return consensus.term();
  }

  public Role role() {
    return consensus.role();
  }

  /** Returns all members, including learners. */
  public List<NodeId> members() {
    return consensus.membership().members();
  }

  public List<NodeId> voters() {
    return consensus.membership().voters();
  }

  /** Returns whether there is an uncommitted membership change, which may still be overwritten. */
  public boolean isChanging() {
    return consensus.membership().index() != consensus.committedMembership().index();
  }

  /** Returns the voters in the form that every read needs, cached until the membership changes. */
  Voters currentVoters() {
    Membership now = consensus.membership();
    Voters known = voters;
    if (known == null || !now.equals(known.membership)) {
      List<NodeId> ids = now.voters();
      List<String> others =
          ids.stream()
              .map(NodeId::name)
              .filter(name -> !name.equals(self.name()))
              .distinct()
              .toList();
      known = new Voters(now, ids.contains(self), ids.size() / 2 + 1, others);
      voters = known;
    }
    return known;
  }

  /** Returns this member's current standing. */
  Standing standing() {
    int term = term();
    long commitIndex = leads() ? consensus.commitIndexAsLeader(term) : 0;
    Voters now = currentVoters();
    boolean votes = now.includesSelf && now.index() == consensus.committedMembership().index();
    // The values belong together only if the term has not changed meanwhile.
    return votes && term == term() && consensus.isRunning()
        ? new Standing(term, now.index(), commitIndex)
        : Standing.NONE;
  }

  /** Returns the commit index as of the last {@link #refresh}. */
  public long commitIndex() {
    return progress.commitIndex();
  }

  /**
   * Returns the highest index known to be replicated on a member as of the last {@link #refresh},
   * or 0 if that is unknown or this node is not the leader.
   */
  public long matchIndex(NodeId member) {
    return progress.matchIndexes().getOrDefault(member, 0L);
  }

  /** Refreshes the log indices that this class reports. The future never fails. */
  public CompletableFuture<?> refresh() {
    CompletableFuture<?> last = refreshed;
    if (last.isDone()) {
      last = consensus.progress().handle((now, failure) -> progress = now == null ? progress : now);
      refreshed = last;
    }
    return last;
  }
}
