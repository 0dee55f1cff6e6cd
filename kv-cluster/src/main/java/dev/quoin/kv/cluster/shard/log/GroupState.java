package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A group's persistent state other than its entries. Every change writes the whole state, so
 * compaction only has to keep the latest record.
 *
 * @param term the latest term that this replica has seen
 * @param vote the candidate that this replica voted for in that term
 * @param identity this replica's identity
 * @param members the group's initial members
 * @param snapshot the latest snapshot; Raft no longer needs the entries that it covers
 * @param discarded the index of the last snapshot received from another replica; local entries up
 *     to it may have diverged and must not be used
 * @param applied the last index that the group's engine has durably applied
 */
public record GroupState(
    int term,
    @Nullable Bytes vote,
    @Nullable Bytes identity,
    @Nullable Bytes members,
    SnapshotMetadata snapshot,
    long discarded,
    long applied) {
  static final GroupState EMPTY = new GroupState(0, null, null, null, SnapshotMetadata.NONE, 0, 0);

  /** Returns the index up to which entries are no longer needed. It never decreases. */
  long base() {
    return Math.max(discarded, Math.min(snapshot.index(), applied));
  }

  /** Returns this state, or throws TOO_LARGE if a field is too long to be decoded again. */
  GroupState checked() {
    for (@Nullable Bytes field : Arrays.asList(vote, identity, members, snapshot.members())) {
      if (field != null && field.length() > LogRecord.MAX_FIELD_BYTES) {
        throw KvException.notApplied(
            ErrorCode.TOO_LARGE,
            "size of a group's vote, identity or member list: %s bytes (expected: <= %s)"
                .formatted(field.length(), LogRecord.MAX_FIELD_BYTES));
      }
    }
    return this;
  }

  GroupState withTerm(int value, @Nullable Bytes newVote) {
    return new GroupState(value, newVote, identity, members, snapshot, discarded, applied);
  }

  GroupState withIdentity(Bytes value) {
    return new GroupState(term, vote, value, members, snapshot, discarded, applied);
  }

  GroupState withMembers(Bytes value) {
    return new GroupState(term, vote, identity, value, snapshot, discarded, applied);
  }

  GroupState withSnapshotMetadata(SnapshotMetadata value, long newDiscarded) {
    return new GroupState(term, vote, identity, members, value, newDiscarded, applied);
  }

  GroupState withApplied(long value) {
    return new GroupState(term, vote, identity, members, snapshot, discarded, value);
  }
}
