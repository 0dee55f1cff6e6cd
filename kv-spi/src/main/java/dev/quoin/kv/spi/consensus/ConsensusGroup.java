package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's member of one replicated group. Thread-safe and non-blocking. The node calls {@link
 * #leader}, {@link #term} and {@link #membership} for every request, so they must be cheap.
 *
 * <p><b>Ordering.</b> The members agree on one sequence of entries, whose indexes have no gaps. A
 * term has at most one leader, and that leader has all entries that were committed in earlier
 * terms. A leader takes over only after a majority of the voters has durably entered its term, and
 * commits an entry of its own before it serves a read.
 *
 * <p><b>Durability.</b> An entry is committed once it is durable on a majority of the voters. Only
 * then may it reach a {@link GroupStateMachine}.
 *
 * <p><b>Failures.</b> Futures may complete on the loop, so the node's callbacks do not block. They
 * fail with a {@link dev.quoin.kv.KvException}. It is {@code UNAVAILABLE} and {@code NOT_APPLIED}
 * if this member appends nothing, because it is not the leader, has stopped or has too much
 * pending. Once the entry is appended, any failure must be {@code IN_DOUBT}, also after a loss of
 * leadership or a {@link #stop}, because another leader may still commit it.
 */
public interface ConsensusGroup {
  /**
   * Starts participating. The member first passes its stored snapshot, if any, to {@link
   * GroupStateMachine#restore}, and then each later entry once it knows that it is committed.
   */
  CompletableFuture<?> start();

  /**
   * Stops participating, and completes or fails the pending proposals. Once the future completes,
   * the member no longer uses its storage or its state machine. Idempotent.
   */
  CompletableFuture<?> stop();

  /** Returns false once the implementation has {@linkplain Consensus#halt halted}. */
  boolean isRunning();

  /** Returns this member's role. */
  Role role();

  /** Returns the latest term that this member has entered. It rises before the member votes. */
  int term();

  /**
   * Returns the leader of the current term, or null if none is known. A leader that is cut off may
   * still return itself for a while.
   */
  @Nullable NodeId leader();

  /** Returns the members according to the last change in this member's log, committed or not. */
  Membership membership();

  /** Returns the members according to the last change that this member knows to be committed. */
  Membership committedMembership();

  /**
   * Appends a command, if this member is the leader. The commands of one thread keep their order.
   *
   * @param command not empty, and no larger than the log allows
   * @param attachment passed to this member's {@link GroupStateMachine#apply} with the command, and
   *     then released. It is not replicated
   * @return what {@code apply} has returned on this member
   */
  CompletableFuture<Bytes> propose(Bytes command, @Nullable Object attachment);

  /**
   * Confirms that this member is still the leader, for a linearizable read. It must not rely on
   * clocks.
   *
   * @return a committed index, which is at least that of every command that any member had applied
   *     before this call
   */
  CompletableFuture<Long> readIndex();

  /**
   * Returns the index of the last command that this member has committed as leader of {@code term},
   * or a later committed index. It must rise before any member applies the command. Returns 0 if
   * this member has not committed an entry in that term.
   *
   * <p>The node confirms the reads of many groups in one round trip, by combining this index with
   * the {@link #term} of a majority.
   */
  long commitIndexAsLeader(int term);

  /**
   * Returns the highest index that a leader is known to have committed, which may be beyond this
   * member's log. Returns 0 while that is unknown, as after a start. The node judges by it whether
   * the replica has caught up.
   */
  long knownCommitIndex();

  /**
   * Asks a leader to report its commit index to its followers soon, because a read may be waiting
   * there. It is only a hint, which the default ignores.
   */
  default void announceCommits() {}

  /** Returns how far this member, and the followers that it leads, have come. */
  CompletableFuture<Progress> progress();

  /**
   * Adds a member that receives all entries but does not vote. Like the other changes of the
   * members, it completes when it is committed, succeeds if it is already in effect, and is
   * rejected while another is uncommitted.
   */
  CompletableFuture<Void> addLearner(NodeId member);

  /** Adds a voter, or promotes a learner. */
  CompletableFuture<Void> addVoter(NodeId member);

  /** Removes a member other than the leader. The node stops that member separately. */
  CompletableFuture<Void> remove(NodeId member);

  /** Hands the leadership to a voter. Proposals may be rejected until the future completes. */
  CompletableFuture<Void> transferLeadership(NodeId member);

  /**
   * Asks the member to take a snapshot and to release the entries up to {@code index}, because the
   * node's log is full or its entries take too much memory. It may keep entries that another member
   * needs, and is then asked again.
   *
   * @param absent the members for which it should keep none
   */
  void compact(long index, Collection<NodeId> absent);
}
