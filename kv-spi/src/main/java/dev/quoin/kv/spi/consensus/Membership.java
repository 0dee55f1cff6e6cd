package dev.quoin.kv.spi.consensus;

import java.util.List;

/**
 * The members of a group.
 *
 * @param index the entry that made this change, or 0 for the initial members
 * @param members all members, including the learners
 * @param voters the members that vote
 */
public record Membership(long index, List<NodeId> members, List<NodeId> voters) {
  /** Copies the lists. */
  public Membership {
    members = List.copyOf(members);
    voters = List.copyOf(voters);
  }

  /** Returns the initial members of a group, all of which vote. */
  public static Membership initial(List<NodeId> voters) {
    return new Membership(0, voters, voters);
  }
}
