package dev.quoin.kv.spi.consensus;

import org.jspecify.annotations.Nullable;

/**
 * One group's part of the node's log. The node implements it, and also reads it: to replay commands
 * into an engine, to recover a group, and to find its replicas by their {@link #identity}.
 * Thread-safe.
 *
 * <p><b>Durability.</b> A write is durable once a later {@link ConsensusContext#sync} returns. A
 * crash keeps a prefix of the writes of all groups.
 *
 * <p><b>Failures.</b> Methods throw a {@link dev.quoin.kv.KvException}. After a failed write, all
 * later writes fail. So do they after a write that breaks a rule below.
 */
public interface GroupStorage {
  /** Returns this member's id, or null if it was never saved. */
  @Nullable NodeId identity();

  /** Saves this member's id, and whether it votes. It must be the first write of a new member. */
  void saveIdentity(NodeId self, boolean isVoter);

  /** Returns the group's initial members, or null if they were never saved. */
  @Nullable Membership initialMembers();

  /** Saves the group's initial members. */
  void saveInitialMembers(Membership members);

  /** Returns the saved term, or 0. */
  int term();

  /** Returns the member that this one voted for in the saved term, or null. */
  @Nullable NodeId vote();

  /** Saves a term and a vote. The term must not decrease, and its vote must not change. */
  void saveTerm(int term, @Nullable NodeId vote);

  /** Returns the index of the first readable entry, or {@code lastIndex() + 1} if there is none. */
  long firstIndex();

  /** Returns the index of the last entry, or that of the snapshot if no entry follows it. */
  long lastIndex();

  /** Reads an entry, which may block. Throws {@code NOT_FOUND} or {@code DAMAGED}. */
  LoggedEntry entry(long index);

  /** Returns the term of an entry without reading it. Throws {@code NOT_FOUND}. */
  int termAt(long index);

  /** Appends an entry, whose index must be {@code lastIndex() + 1}. */
  void append(LoggedEntry entry);

  /** Deletes the entries from {@code index} on. The index must be after the snapshot. */
  void truncateFrom(long index);

  /** Returns the latest snapshot, or null. */
  @Nullable GroupSnapshot snapshot();

  /**
   * Saves a snapshot, which must be later than the last. The node releases the entries that it
   * covers once its engine no longer needs them. If the log has no entry with the snapshot's index
   * and term, they are discarded at once.
   */
  void saveSnapshot(GroupSnapshot snapshot);

  /** Keeps the entries from {@code index} on readable despite a snapshot, until the node stops. */
  void retainFrom(long index);
}
