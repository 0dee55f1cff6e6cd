package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.consensus.Progress;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReportListener;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Translates between {@link ConsensusGroup} and the ids, reports and errors of a Raft node. */
@Internal
public final class MicroRaftGroup implements ConsensusGroup {
  /** MicroRaft's immutable list of members, and its translation. */
  private record Members(RaftGroupMembers raft, Membership membership) {
    Members(RaftGroupMembers raft) {
      this(raft, RaftId.membership(raft.getLogIndex(), raft.getMembers(), raft.getVotingMembers()));
    }
  }

  private final MessageRouter router;
  private final ObjIntConsumer<@Nullable NodeId> leaderChanged;
  private final RaftGroup group;
  private final RaftNode node;
  private volatile Role role = Role.FOLLOWER;
  private volatile Members members;

  // The leader and the term that were reported last. Confined to the loop.
  private @Nullable NodeId notifiedLeader;
  private int notifiedTerm;

  /** {@code factory} creates the Raft node with the listener that it is given. */
  public MicroRaftGroup(
      Function<RaftNodeReportListener, RaftGroup> factory,
      MessageRouter router,
      ObjIntConsumer<@Nullable NodeId> leaderChanged) {
    this.router = router;
    this.leaderChanged = leaderChanged;
    this.group = factory.apply(this::onReport);
    this.node = group.node();
    this.members = new Members(node.getEffectiveMembers());
  }

  public RaftGroup raft() {
    return group;
  }

  @Override
  public CompletableFuture<?> start() {
    router.join(group);
    return group.start();
  }

  @Override
  public CompletableFuture<?> stop() {
    router.leave(group);
    return group.terminate();
  }

  @Override
  public boolean isRunning() {
    return group.loop().haltedBy() == null;
  }

  @Override
  public Role role() {
    return role;
  }

  @Override
  public int term() {
    return node.getTerm().getTerm();
  }

  @Override
  public @Nullable NodeId leader() {
    return idOf(node.getTerm().getLeaderEndpoint());
  }

  private static @Nullable NodeId idOf(@Nullable RaftEndpoint endpoint) {
    return endpoint == null ? null : RaftId.unwrap(endpoint);
  }

  @Override
  public Membership membership() {
    RaftGroupMembers now = node.getEffectiveMembers();
    Members known = members;
    if (!now.equals(known.raft)) {
      known = new Members(now);
      members = known;
    }
    return known.membership;
  }

  @Override
  public Membership committedMembership() {
    RaftGroupMembers committed = node.getCommittedMembers();
    Members known = members;
    return (committed.equals(known.raft) ? known : new Members(committed)).membership;
  }

  @Override
  public CompletableFuture<Bytes> propose(Bytes command, @Nullable Object attachment) {
    return translate(
        node.<Bytes>replicate(Operation.proposed(command, attachment)), done -> done.getResult());
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return translate(group.readIndex(), index -> index);
  }

  @Override
  public long commitIndexAsLeader(int term) {
    return group.commitIndexAsLeader(term);
  }

  @Override
  public long knownCommitIndex() {
    return group.knownCommitIndex();
  }

  @Override
  public void announceCommits() {
    group.loop().hurryCommitNotices();
  }

  @Override
  public CompletableFuture<Progress> progress() {
    return translate(node.getReport(), report -> progressOf(report.getResult()));
  }

  private static Progress progressOf(RaftNodeReport report) {
    Map<NodeId, Long> matches = new HashMap<>();
    report
        .getLog()
        .getFollowerMatchIndices()
        .forEach((member, index) -> matches.put(RaftId.unwrap(member), index));
    return new Progress(report.getLog().getCommitIndex(), matches);
  }

  @Override
  public CompletableFuture<Void> addLearner(NodeId member) {
    return change(member, MembershipChangeMode.ADD_LEARNER);
  }

  @Override
  public CompletableFuture<Void> addVoter(NodeId member) {
    return change(member, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
  }

  @Override
  public CompletableFuture<Void> remove(NodeId member) {
    return change(member, MembershipChangeMode.REMOVE_MEMBER);
  }

  private CompletableFuture<Void> change(NodeId member, MembershipChangeMode mode) {
    Membership committed = committedMembership();
    boolean isInEffect =
        switch (mode) {
          case ADD_LEARNER -> committed.members().contains(member);
          case ADD_OR_PROMOTE_TO_FOLLOWER -> committed.voters().contains(member);
          case REMOVE_MEMBER -> !committed.members().contains(member);
        };
    if (isInEffect && isRunning() && RaftId.unwrap(node.getLocalEndpoint()).equals(leader())) {
      return CompletableFuture.completedFuture(null);
    }
    return withoutResult(node.changeMembership(new RaftId(member), mode, committed.index()));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId member) {
    return withoutResult(node.transferLeadership(new RaftId(member)));
  }

  @Override
  public void compact(long index, Collection<NodeId> absent) {
    group.compactUpTo(index, RaftId.wrap(absent));
  }

  @SuppressWarnings("NullAway") // Null is the only value of Void.
  private CompletableFuture<Void> withoutResult(CompletableFuture<?> raft) {
    return translate(raft, done -> null);
  }

  private <T, R extends @Nullable Object> CompletableFuture<R> translate(
      CompletableFuture<T> raft, Function<T, R> value) {
    CompletableFuture<R> result = new CompletableFuture<>();
    var _ =
        raft.whenComplete((done, failure) -> {
          if (failure == null) {
            result.complete(value.apply(done));
          } else {
            result.completeExceptionally(RaftFailures.of(group.id(), failure));
          }
        });
    return result;
  }

  private void onReport(RaftNodeReport now) {
    role =
        switch (now.getRole()) {
          case LEADER -> Role.LEADER;
          case CANDIDATE -> Role.CANDIDATE;
          case LEARNER -> Role.LEARNER;
          case FOLLOWER -> Role.FOLLOWER;
        };
    NodeId leader = idOf(now.getTerm().getLeaderEndpoint());
    int term = now.getTerm().getTerm();
    if (term != notifiedTerm || !Objects.equals(leader, notifiedLeader)) {
      notifiedTerm = term;
      notifiedLeader = leader;
      leaderChanged.accept(leader, term);
    }
  }
}
