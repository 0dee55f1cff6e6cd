package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/**
 * A replica's <i>standing</i> is its view of its group's leadership: its term, its membership and,
 * on a leader, the commit index. A linearizable read collects the standings of a majority, as
 * Raft's ReadIndex collects heartbeat responses, to confirm that the leader is still current.
 *
 * @param term the replica's current term
 * @param membershipIndex the log index of the group's membership, or {@link #NO_VOTE} if the
 *     replica is not a voter or the membership is changing
 * @param commitIndex the commit index if the replica is the leader and has committed an entry in
 *     this term, or else 0
 */
public record Standing(int term, long membershipIndex, long commitIndex) {
  public static final long NO_VOTE = -1;

  /** The standing of a node that has no working replica of the group. */
  public static final Standing NONE = new Standing(0, NO_VOTE, 0);

  /** Returns whether both replicas are voters in the same term and the same membership. */
  public boolean agreesWith(Standing other) {
    return membershipIndex != NO_VOTE
        && membershipIndex == other.membershipIndex
        && term == other.term;
  }

  void encode(BinaryWriter out) {
    out.number(term).number(membershipIndex + 1).number(commitIndex);
  }

  static Standing decode(BinaryReader in) {
    return new Standing(in.number("term", 0, Integer.MAX_VALUE), in.number() - 1, in.number());
  }
}
