package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * All that a group keeps besides its entries. Written in full whenever a part of it changes, so
 * that the latest record of it is all there is to carry forward.
 *
 * @param term the latest term the group knows of
 * @param vote for whom this replica voted in that term
 * @param identity who this replica is
 * @param members who the group's first members were
 * @param trimMark up to where consensus has no use for entries
 * @param discarded up to where entries are void: a snapshot came from elsewhere, and what this
 *     replica had before it may be another history
 * @param applied up to where the group's engine holds the effects of entries durably
 */
public record GroupState(
    int term,
    @Nullable Bytes vote,
    @Nullable Bytes identity,
    @Nullable Bytes members,
    SnapshotMetadata trimMark,
    long discarded,
    long applied) {
  static final GroupState EMPTY = new GroupState(0, null, null, null, SnapshotMetadata.NONE, 0, 0);

  /** Returns up to where nobody needs the entries. It never goes back. */
  long base() {
    return Math.max(discarded, Math.min(trimMark.index(), applied));
  }

  /** Refuses what could not be read again: TOO_LARGE. */
  GroupState checked() {
    for (@Nullable Bytes field : Arrays.asList(vote, identity, members, trimMark.members())) {
      if (field != null && field.length() > LogRecord.MAX_FIELD_BYTES) {
        throw KvException.notApplied(
            ErrorCode.TOO_LARGE,
            "vote, identity or members of a group: %s bytes (expected: <= %s)"
                .formatted(field.length(), LogRecord.MAX_FIELD_BYTES));
      }
    }
    return this;
  }

  GroupState withTerm(int other, @Nullable Bytes otherVote) {
    return new GroupState(other, otherVote, identity, members, trimMark, discarded, applied);
  }

  GroupState withIdentity(Bytes other) {
    return new GroupState(term, vote, other, members, trimMark, discarded, applied);
  }

  GroupState withMembers(Bytes other) {
    return new GroupState(term, vote, identity, other, trimMark, discarded, applied);
  }

  GroupState withSnapshotMetadata(SnapshotMetadata other, long otherDiscarded) {
    return new GroupState(term, vote, identity, members, other, otherDiscarded, applied);
  }

  GroupState withApplied(long other) {
    return new GroupState(term, vote, identity, members, trimMark, discarded, other);
  }
}
