package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.cluster.shard.peer.GroupPeers;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Gives the tests of other packages a node's {@link ReadRounds} for one group. */
public final class SharedReads implements GroupPeers {
  private final GroupMember member;
  private final Function<String, CompletableFuture<Standing>> peers;
  private final ReadRounds rounds;

  /** {@code peers} asks the node with a name for its {@link #standing}. */
  public SharedReads(
      GroupMember member, Function<String, CompletableFuture<Standing>> peers, Clock clock) {
    this.member = member;
    this.peers = peers;
    this.rounds = new ReadRounds(this, clock);
  }

  /** Returns a read index, or nothing if the read needs a Raft round. */
  public CompletableFuture<OptionalLong> confirm() {
    return rounds
        .confirm(member)
        .thenApply(index ->
            index == ReadRounds.UNCONFIRMED ? OptionalLong.empty() : OptionalLong.of(index));
  }

  public Standing standing() {
    return member.standing();
  }

  public void tick() {
    rounds.tick();
  }

  @Override
  public CompletableFuture<List<Standing>> standings(
      String node, List<Long> groups, long deadlineNanos) {
    return peers.apply(node).thenApply(standing -> Collections.nCopies(groups.size(), standing));
  }

  @Override
  public CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public SnapshotPeer snapshots(String node, long group) {
    throw new UnsupportedOperationException();
  }
}
