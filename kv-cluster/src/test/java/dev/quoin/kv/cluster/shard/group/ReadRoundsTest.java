package dev.quoin.kv.cluster.shard.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.peer.GroupPeers;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs read rounds on real group members. The test supplies the responses of their peers. */
@Tag("integration")
class ReadRoundsTest implements GroupPeers {
  private record Call(String node, int groups, CompletableFuture<List<Standing>> response) {
    void respond(Standing standing) {
      response.complete(Collections.nCopies(groups, standing));
    }
  }

  @TempDir Path directory;
  private final ConcurrentHashMap<String, TestNode> nodes = new ConcurrentHashMap<>();
  private final List<Call> calls = new ArrayList<>();
  private final ReadRounds rounds = new ReadRounds(this, Platform.system().clock());
  private GroupMember leader;
  private GroupMember follower;
  private Standing leading;
  private Standing following;

  @BeforeEach
  void elect() throws Exception {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    TestNode.MEMBERS.forEach(
        id -> new TestNode(id, directory.resolve(id.name()), network, nodes, 10_000).connect());
    List<GroupMember> members = nodes.values().stream().map(node -> node.replica.member()).toList();
    Awaits.until(() ->
        members.stream().allMatch(member -> member.leader() != null)
            && members.stream().anyMatch(member -> member.standing().commitIndex() > 0));
    leader = members.stream().filter(GroupMember::leads).findFirst().orElseThrow();
    follower = members.stream().filter(member -> !member.leads()).findFirst().orElseThrow();
    leading = leader.standing();
    following = follower.standing();
  }

  @AfterEach
  void close() {
    List.copyOf(nodes.values()).forEach(TestNode::close);
  }

  @Test
  void followerContactsOnlyItsLeaderToConfirmALinearizableRead() {
    CompletableFuture<Long> index = rounds.confirm(follower);
    assertThat(calls).extracting(Call::node).containsExactly(leader.self().name());
    calls.get(0).respond(leading);
    assertThat(index).isCompletedWithValue(leading.commitIndex());
  }

  @Test
  void linearizableReadIsConfirmedOnlyByAFollowerWithTheSameTermAndMembership() {
    CompletableFuture<Long> index = rounds.confirm(leader);
    calls.get(0).respond(new Standing(leading.term() + 1, leading.membershipIndex(), 0));
    assertThat(index).isNotDone();
    calls.get(1).respond(following);
    assertThat(index).isCompletedWithValue(leading.commitIndex());

    CompletableFuture<Long> deposed = rounds.confirm(leader);
    calls.get(2).respond(new Standing(leading.term() + 1, leading.membershipIndex(), 99));
    calls.get(3).respond(new Standing(leading.term(), leading.membershipIndex() + 1, 0));
    assertThat(deposed).isCompletedWithValue(ReadRounds.UNCONFIRMED);
  }

  @Test
  void linearizableReadIsNotConfirmedByALeaderThatHasSteppedDown() {
    CompletableFuture<Long> index = rounds.confirm(follower);
    calls.get(0).respond(following);
    assertThat(index).isCompletedWithValue(ReadRounds.UNCONFIRMED);
  }

  @Test
  void leaderReplyConfirmsOnlyLinearizableReadsStartedBeforeTheRequestWasSent() {
    List<CompletableFuture<Long>> early = new ArrayList<>();
    Burst.run(() -> early.addAll(List.of(rounds.confirm(follower), rounds.confirm(follower))));
    CompletableFuture<Long> late = rounds.confirm(follower);
    assertThat(calls).extracting(Call::groups).containsExactly(2);

    calls.get(0).respond(leading);
    assertThat(early).allMatch(CompletableFuture::isDone);
    assertThat(late).isNotDone();
    calls.get(1).respond(leading);
    assertThat(late).isCompletedWithValue(leading.commitIndex());
  }

  @Test
  void queuedLinearizableReadsFailWhenTheReadIndexRequestToTheLeaderTimesOut() {
    List<CompletableFuture<Long>> both =
        List.of(rounds.confirm(follower), rounds.confirm(follower));
    calls
        .get(0)
        .response
        .completeExceptionally(KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "silent"));
    assertThat(both).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  /** Completes a round that asks both followers, and returns the one that responded first. */
  private String confirmWithBothFollowers() {
    CompletableFuture<Long> index = rounds.confirm(leader);
    String faster = calls.get(1).node;
    calls.get(1).respond(following);
    calls.get(0).respond(following);
    assertThat(index).isCompletedWithValue(leading.commitIndex());
    calls.clear();
    return faster;
  }

  @Test
  void leaderAsksOnlyTheFollowerThatRespondedFirst() {
    String faster = confirmWithBothFollowers();

    CompletableFuture<Long> index = rounds.confirm(leader);

    assertThat(calls).extracting(Call::node).containsExactly(faster);
    calls.get(0).respond(following);
    assertThat(index).isCompletedWithValue(leading.commitIndex());
  }

  @Test
  void leaderSwitchesToTheOtherFollowerIfThePreferredOneIsSilentUntilTheNextTick() {
    String silent = confirmWithBothFollowers();
    CompletableFuture<Long> index = rounds.confirm(leader);

    rounds.tick();
    calls.get(1).respond(following);
    CompletableFuture<Long> next = rounds.confirm(leader);
    calls.get(2).respond(following);

    assertThat(List.of(index, next)).allMatch(CompletableFuture::isDone);
    assertThat(calls.subList(1, 3)).extracting(Call::node).doesNotContain(silent);
  }

  @Test
  void leaderAsksTheOtherFollowerAtOnceIfThePreferredOneFails() {
    var _ = confirmWithBothFollowers();
    CompletableFuture<Long> index = rounds.confirm(leader);

    calls
        .get(0)
        .response
        .completeExceptionally(KvException.notApplied(ErrorCode.UNAVAILABLE, "down"));
    calls.get(1).respond(following);

    assertThat(index).isCompletedWithValue(leading.commitIndex());
  }

  @Override
  public CompletableFuture<List<Standing>> standings(
      String node, List<Long> groups, long deadlineNanos) {
    Call call = new Call(node, groups.size(), new CompletableFuture<>());
    calls.add(call);
    return call.response;
  }

  @Override
  public CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos) {
    throw new AssertionError("not part of a shared round");
  }

  @Override
  public CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos) {
    throw new AssertionError("not part of a shared round");
  }

  @Override
  public SnapshotPeer snapshots(String node, long group) {
    throw new AssertionError("not part of a shared round");
  }
}
