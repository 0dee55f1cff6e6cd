package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a group replicates: a shard or the catalog. The node implements it. A {@link
 * ConsensusGroup} calls it on the loop, where no method blocks. If one throws, the implementation
 * must {@linkplain Consensus#halt halt}, because skipping an entry would make the replicas differ.
 *
 * <p>Each committed index is passed once, in order, to {@link #apply} or {@link #skip}, unless
 * {@link #restore} covers it. After a restart, that begins again at the stored snapshot.
 */
public interface GroupStateMachine {
  /**
   * Applies a committed command.
   *
   * @param attachment what {@link ConsensusGroup#propose} was given on this member, or null
   * @return the result for the proposer
   */
  Bytes apply(long index, Bytes command, @Nullable Object attachment);

  /** Passes a committed entry without a command, such as the first of a term. */
  void skip(long index);

  /**
   * Returns a snapshot that covers the entries up to {@code index}, the last that was passed. It
   * has one or more small chunks. A shard's is only a marker, because its data is in its engine.
   */
  List<Bytes> snapshot(long index);

  /**
   * Returns whether the data that a leader's snapshot refers to is durable on this node, and starts
   * to fetch it if not. A member must ask repeatedly, and neither install nor acknowledge the
   * snapshot before this returns true. It would otherwise vouch for entries that it does not have.
   */
  boolean hasState(long index);

  /** Replaces the state with a snapshot, which is this member's own or its leader's. */
  void restore(long index, List<Bytes> chunks);

  /** Reports that the leader or the term has changed. {@code leader} is null if none is known. */
  void leaderChanged(@Nullable NodeId leader, int term);
}
