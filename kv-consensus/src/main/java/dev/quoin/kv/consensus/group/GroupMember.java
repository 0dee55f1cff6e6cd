package dev.quoin.kv.consensus.group;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.peer.Standing;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReportListener;
import io.microraft.report.RaftTerm;
import io.microraft.statemachine.StateMachine;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's membership in one Raft group. Reports the leader, members and log progress, and
 * changes leadership and membership. Thread-safe and non-blocking.
 *
 * <p>Futures complete on the group's loop, so their callbacks must not block. They fail with a
 * {@link KvException}: a retryable UNAVAILABLE (NOT_APPLIED) if this node is not the leader or
 * another change is in progress, or IN_DOUBT if the leader changes meanwhile. A change that is
 * already in effect succeeds.
 */
public final class GroupMember {

  /** The voters of the membership at a log index: their majority, and the other nodes' names. */
  record Voters(
      long index,
      RaftGroupMembers members,
      boolean includesSelf,
      int majority,
      List<String> otherNodes) {}

  private final RaftGroup group;
  private final NodeId self;
  private final LeadershipListener listener;
  private volatile CompletableFuture<?> refreshed = CompletableFuture.completedFuture(null);
  private volatile @Nullable RaftNodeReport report;
  private volatile @Nullable Voters voters;
  private final AtomicInteger latestLedTerm = new AtomicInteger();

  /** The leader last reported to the listener. Confined to the loop thread. */
  private @Nullable NodeId notifiedLeader;

  private int notifiedTerm;

  private GroupMember(
      Function<RaftNodeReportListener, RaftGroup> factory, LeadershipListener listener) {
    this.listener = listener;
    this.group = factory.apply(this::onReport);
    this.self = (NodeId) group.node().getLocalEndpoint();
  }

  /** Creates a member that is not started. {@code factory} must use the given report listener. */
  public static GroupMember of(
      Function<RaftNodeReportListener, RaftGroup> factory, LeadershipListener listener) {
    return new GroupMember(factory, listener);
  }

  /**
   * Creates a member that is backed by the node's shared log and not started yet. It resumes from
   * the group's state in the log, if there is any.
   *
   * @param machine see {@link RaftGroup.Parts}
   * @throws KvException DAMAGED if the group's state in the log is incomplete
   */
  public static GroupMember of(
      GroupSpec spec,
      GroupParts parts,
      GroupOptions options,
      StateMachine machine,
      LeadershipListener listener) {
    GroupLog log = parts.log().group(spec.number());
    GroupStore store = new GroupStore(log, parts.payloads());
    RestoredRaftState restored = RestoredGroup.of(log);
    return of(
        reports -> {
          RaftGroup.Parts raftParts =
              new RaftGroup.Parts(store, machine, parts.platform().random(), reports);
          return restored == null
              ? RaftGroup.create(
                  spec.number(),
                  parts.loop(),
                  options,
                  raftParts,
                  spec.self(),
                  List.copyOf(spec.originalMembers()))
              : RaftGroup.restore(spec.number(), parts.loop(), options, raftParts, restored);
        },
        listener);
  }

  public RaftGroup group() {
    return group;
  }

  public NodeId self() {
    return self;
  }

  /** Returns the leader, or null if none is known. */
  public @Nullable NodeId leader() {
    RaftTerm own = group.node().getTerm();
    boolean isOutdated = group.loop().haltedBy() != null || own.getTerm() < latestLedTerm.get();
    return isOutdated ? null : (NodeId) own.getLeaderEndpoint();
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
    return leader() != null && role() != RaftRole.LEARNER && currentVoters().includesSelf();
  }

  /**
   * Returns whether this node believes that it is the leader. A partitioned leader takes a while to
   * notice that it no longer is.
   */
  public boolean leads() {
    return self.equals(leader());
  }

  public int term() {
    return group.node().getTerm().getTerm();
  }

  /** Returns all members, including learners. */
  public Collection<NodeId> members() {
    return ids(group.node().getEffectiveMembers().getMembers());
  }

  /** Returns the voting members. */
  public Collection<NodeId> voters() {
    return ids(group.node().getEffectiveMembers().getVotingMembers());
  }

  /** Returns whether there is an uncommitted membership change, which may still be overwritten. */
  public boolean isChanging() {
    return group.node().getEffectiveMembers().getLogIndex()
        != group.node().getCommittedMembers().getLogIndex();
  }

  /** Returns the voters in the form that every read needs, cached until the membership changes. */
  Voters currentVoters() {
    RaftGroupMembers members = group.node().getEffectiveMembers();
    Voters known = voters;
    if (known == null || !members.equals(known.members)) {
      Collection<NodeId> ids = ids(members.getVotingMembers());
      List<String> others =
          ids.stream()
              .map(NodeId::name)
              .filter(name -> !name.equals(self.name()))
              .distinct()
              .toList();
      known =
          new Voters(
              members.getLogIndex(), members, ids.contains(self), ids.size() / 2 + 1, others);
      voters = known;
    }
    return known;
  }

  /** Returns this member's current standing. */
  Standing standing() {
    int term = term();
    long commitIndex = leads() ? group.commitIndexAsLeader(term) : 0;
    Voters now = currentVoters();
    boolean votes =
        now.includesSelf && now.index == group.node().getCommittedMembers().getLogIndex();
    // The values belong together only if the term has not changed meanwhile.
    return votes && term == term() && group.loop().haltedBy() == null
        ? new Standing(term, now.index, commitIndex)
        : Standing.NONE;
  }

  private static Collection<NodeId> ids(Collection<RaftEndpoint> endpoints) {
    return endpoints.stream().map(NodeId.class::cast).toList();
  }

  /** Returns this node's role in the group. */
  public RaftRole role() {
    RaftNodeReport last = report;
    return last == null ? RaftRole.FOLLOWER : last.getRole();
  }

  /** Returns the last log index as of the last {@link #refresh}. */
  public long lastIndex() {
    RaftNodeReport last = report;
    return last == null ? 0 : last.getLog().getLastLogOrSnapshotIndex();
  }

  /** Returns the commit index as of the last {@link #refresh}. */
  public long commitIndex() {
    RaftNodeReport last = report;
    return last == null ? 0 : last.getLog().getCommitIndex();
  }

  /**
   * Returns the highest index known to be replicated on a member as of the last {@link #refresh},
   * or 0 if that is unknown or this node is not the leader.
   */
  public long matchIndex(NodeId member) {
    RaftNodeReport last = report;
    return last == null ? 0 : last.getLog().getFollowerMatchIndices().getOrDefault(member, 0L);
  }

  /** Refreshes the log indices that this class reports. Completes in a later turn of the loop. */
  public CompletableFuture<?> refresh() {
    CompletableFuture<?> last = refreshed;
    if (last.isDone()) {
      last =
          group
              .node()
              .getReport()
              .handle((now, failure) -> report = now == null ? report : now.getResult());
      refreshed = last;
    }
    return last;
  }

  /** Replicates an operation if this node is the leader, and returns the state machine's result. */
  public CompletableFuture<Object> propose(Operation operation) {
    return translate(group.node().replicate(operation), done -> done.getResult());
  }

  /** Adds a learner, which receives all entries but neither votes nor counts toward a quorum. */
  public CompletableFuture<Void> addLearner(NodeId node) {
    return change(node, MembershipChangeMode.ADD_LEARNER);
  }

  /** Adds a node as a voter, or promotes it if it is a learner. */
  public CompletableFuture<Void> add(NodeId node) {
    return change(node, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
  }

  /**
   * Removes a member. The removed node is not notified, so its replica must be stopped separately.
   * A leader must transfer leadership instead of removing itself, because MicroRaft would still
   * count it toward a majority of the remaining voters.
   */
  public CompletableFuture<Void> remove(NodeId node) {
    return change(node, MembershipChangeMode.REMOVE_MEMBER);
  }

  private CompletableFuture<Void> change(NodeId node, MembershipChangeMode mode) {
    RaftGroupMembers committed = group.node().getCommittedMembers();
    if (leads() && isInEffect(committed, node, mode)) {
      return CompletableFuture.completedFuture(null);
    }
    return translate(
        group.node().changeMembership(node, mode, committed.getLogIndex()), done -> null);
  }

  private static boolean isInEffect(
      RaftGroupMembers members, NodeId node, MembershipChangeMode mode) {
    return switch (mode) {
      case ADD_LEARNER -> members.getMembers().contains(node);
      case ADD_OR_PROMOTE_TO_FOLLOWER -> members.getVotingMembers().contains(node);
      case REMOVE_MEMBER -> !members.getMembers().contains(node);
    };
  }

  /**
   * Transfers leadership to a voter. The group rejects proposals as NOT_APPLIED until the transfer
   * succeeds, or times out after a few heartbeats.
   */
  public CompletableFuture<Void> transferLeadership(NodeId node) {
    return translate(group.node().transferLeadership(node), done -> null);
  }

  private <T, R extends @Nullable Object> CompletableFuture<R> translate(
      CompletableFuture<T> raft, Function<T, R> value) {
    CompletableFuture<R> result = new CompletableFuture<>();
    var unused =
        raft.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                result.complete(value.apply(done));
              } else {
                result.completeExceptionally(RaftFailures.of(group.id(), failure));
              }
            });
    return result;
  }

  private void onReport(RaftNodeReport now) {
    report = now;
    NodeId leader = (NodeId) now.getTerm().getLeaderEndpoint();
    int term = now.getTerm().getTerm();
    if (term != notifiedTerm || !Objects.equals(leader, notifiedLeader)) {
      notifiedTerm = term;
      notifiedLeader = leader;
      listener.changed(leader, term);
    }
  }
}
