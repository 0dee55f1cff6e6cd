package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.consensus.Progress;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A group whose only member leads it, in a new term after each start. Its volatile fields are
 * written on the loop, and the others are confined to it.
 */
final class SingleVoterGroup implements ConsensusGroup {
  private final SingleVoterConsensus loop;
  private final GroupConfig config;
  private final GroupStorage storage;
  private final GroupStateMachine machine;
  private final Membership membership;

  private volatile int term;
  private volatile long commitIndex;
  private volatile boolean isLeader;
  private long snapshotIndex;
  private boolean isStopped;

  SingleVoterGroup(
      SingleVoterConsensus loop,
      GroupConfig config,
      GroupStorage storage,
      GroupStateMachine machine) {
    this.loop = loop;
    this.config = config;
    this.storage = storage;
    this.machine = machine;
    this.membership = Membership.initial(config.initialMembers());
    this.term = storage.term();
  }

  static KvException unsupported(String what) {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "the consensus single-voter cannot %s; use microraft for several nodes".formatted(what));
  }

  @Override
  public CompletableFuture<?> start() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    loop.execute(() -> {
      if (!isStopped) {
        beginTerm();
      }
      started.complete(null);
    });
    return started;
  }

  private void beginTerm() {
    storage.saveIdentity(config.self(), true);
    storage.saveInitialMembers(membership);
    GroupSnapshot snapshot = storage.snapshot();
    if (snapshot != null) {
      snapshotIndex = snapshot.index();
      machine.restore(snapshotIndex, snapshot.chunks());
    }
    storage.saveTerm(term + 1, config.self());
    term = storage.term();
    // After kill -9, the log may end with entries that were never synced.
    long first = append(Bytes.EMPTY);
    loop.whenDurable(() -> {
      if (!isStopped) {
        for (long index = snapshotIndex + 1; index <= first; index++) {
          commit(index, storage.entry(index).data(), null);
        }
        isLeader = true;
        machine.leaderChanged(config.self(), term);
      }
    });
  }

  private long append(Bytes command) {
    long index = storage.lastIndex() + 1;
    storage.append(new LoggedEntry(index, term, LoggedEntry.COMMAND, command));
    return index;
  }

  private Bytes commit(long index, Bytes command, @Nullable Object attachment) {
    commitIndex = index;
    if (command.isEmpty()) {
      machine.skip(index);
      return Bytes.EMPTY;
    }
    return machine.apply(index, command, attachment);
  }

  @Override
  public CompletableFuture<Bytes> propose(Bytes command, @Nullable Object attachment) {
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    loop.execute(() -> {
      if (!isLeader) {
        result.completeExceptionally(notLeader());
        return;
      }
      long index = append(command);
      loop.whenDurable(() -> {
        result.complete(commit(index, command, attachment));
        if (index - snapshotIndex >= config.snapshotEvery()) {
          takeSnapshot();
        }
      });
    });
    return result;
  }

  private KvException notLeader() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "group " + config.id() + " is starting or has stopped");
  }

  /** No other member can have become the leader, so there is nobody to ask. */
  @Override
  public CompletableFuture<Long> readIndex() {
    return isLeader
        ? CompletableFuture.completedFuture(commitIndex)
        : CompletableFuture.failedFuture(notLeader());
  }

  @Override
  public void compact(long index, Collection<NodeId> absent) {
    loop.execute(() -> {
      if (isLeader && snapshotIndex < Math.min(index, commitIndex)) {
        takeSnapshot();
      }
    });
  }

  private void takeSnapshot() {
    snapshotIndex = commitIndex;
    storage.saveSnapshot(
        new GroupSnapshot(snapshotIndex, term, membership, machine.snapshot(snapshotIndex)));
  }

  /** Lets the entries that are already appended commit first. */
  @Override
  public CompletableFuture<?> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    loop.execute(() -> {
      isStopped = true;
      isLeader = false;
      loop.whenDurable(() -> stopped.complete(null));
    });
    return stopped;
  }

  @Override
  public boolean isRunning() {
    return loop.isRunning();
  }

  @Override
  public Role role() {
    return isLeader ? Role.LEADER : Role.CANDIDATE;
  }

  @Override
  public int term() {
    return term;
  }

  @Override
  public @Nullable NodeId leader() {
    return isLeader ? config.self() : null;
  }

  @Override
  public Membership membership() {
    return membership;
  }

  @Override
  public Membership committedMembership() {
    return membership;
  }

  @Override
  public long commitIndexAsLeader(int ledTerm) {
    return ledTerm == term ? knownCommitIndex() : 0;
  }

  @Override
  public long knownCommitIndex() {
    return isLeader ? commitIndex : 0;
  }

  @Override
  public CompletableFuture<Progress> progress() {
    return CompletableFuture.completedFuture(new Progress(commitIndex, Map.of()));
  }

  @Override
  public CompletableFuture<Void> addLearner(NodeId member) {
    return CompletableFuture.failedFuture(unsupported("add " + member));
  }

  @Override
  public CompletableFuture<Void> addVoter(NodeId member) {
    return addLearner(member);
  }

  @Override
  public CompletableFuture<Void> remove(NodeId member) {
    return CompletableFuture.failedFuture(unsupported("remove " + member));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId member) {
    return CompletableFuture.failedFuture(unsupported("transfer the leadership to " + member));
  }
}
