package dev.quoin.kv.cluster.shard.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of the shared log: its entries and its {@link GroupState}. Thread-safe.
 *
 * <p><b>Durability.</b> A write is durable once a later {@link SharedLog#sync} returns. Until then,
 * entries may be only in memory, so that those of all groups take one write. The durable records
 * are always a prefix of the writes of all groups.
 *
 * <p><b>Errors.</b> After a write of any group fails, all later writes fail with the same code. A
 * write that violates a Raft invariant (a gap between entries, a decreasing term, a second vote in
 * a term) fails with INTERNAL and has the same effect, because the replica's state can no longer be
 * trusted.
 */
public final class GroupLog {
  private final long group;
  private final PhysicalLog log;
  private final LogAppender appender;

  @GuardedBy("this")
  private final EntryIndex entryIndex;

  // The next three fields are read without the lock, which a write holds while the disk hangs.
  private volatile GroupState state;
  private volatile long lastIndex;

  /** The position of the latest state record, or 0 if none was written. */
  private volatile long statePosition;

  /** The first entry that must stay readable in this process, even if a snapshot covers it. */
  private long retained = Long.MAX_VALUE;

  /** The first entry that is kept for the transfer of a snapshot to another replica. */
  private long held = Long.MAX_VALUE;

  private boolean forgotten;

  GroupLog(
      long group,
      PhysicalLog log,
      LogAppender appender,
      GroupState state,
      long statePosition,
      EntryIndex entryIndex) {
    this.group = group;
    this.log = log;
    this.appender = appender;
    this.state = state;
    this.statePosition = statePosition;
    this.entryIndex = entryIndex;
    this.lastIndex = entryIndex.next() - 1;
  }

  public long group() {
    return group;
  }

  /** Returns the group's persistent state other than its entries. */
  public GroupState state() {
    return state;
  }

  /** Returns whether the group has never written anything. */
  public boolean isFresh() {
    return statePosition == 0 && lastIndex == 0;
  }

  /** Returns the index of the first retained entry, or {@code lastIndex() + 1} if there is none. */
  public synchronized long firstIndex() {
    return entryIndex.first();
  }

  /** Returns the index of the last entry, or the snapshot index if no entry follows it. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Returns the size of the largest entry data that the physical log can hold. */
  public int maxEntryBytes() {
    return log.maxRecordBytes() - LogRecord.MAX_ENTRY_HEADER_BYTES;
  }

  /** Appends an entry, whose index must be {@code lastIndex() + 1}. */
  public void append(long index, int term, int kind, Bytes data) {
    append(new LoggedEntry(index, term, kind, data));
  }

  synchronized void append(LoggedEntry entry) {
    checkWritable();
    long index = entry.index();
    if (index != entryIndex.next()) {
      throw appender.violation(
          inGroup(
              "cannot append entry " + index + " because the next index is " + entryIndex.next()));
    }
    ByteBuffer record = LogRecord.entry(group, entry);
    int bytes = record.remaining();
    entryIndex.add(appender.appendBuffered(record), entry.term(), bytes);
    lastIndex = index;
  }

  /** Deletes the entries from {@code index} on. The index must be after the snapshot. */
  public synchronized void truncateFrom(long index) {
    checkWritable();
    if (index <= state.snapshot().index()) {
      throw appender.violation(
          inGroup(
              "cannot truncate from entry %s because the snapshot covers entries up to %s"
                  .formatted(index, state.snapshot().index())));
    }
    if (index < entryIndex.next()) {
      appender.append(LogRecord.truncation(group, index));
      entryIndex.truncateFrom(index);
      lastIndex = entryIndex.next() - 1;
    }
  }

  /** Saves the current term and this replica's vote in that term. */
  public synchronized void saveTerm(int term, @Nullable Bytes vote) {
    checkWritable();
    boolean same = term == state.term();
    if (term < state.term() || (same && state.vote() != null && !state.vote().equals(vote))) {
      throw appender.violation(
          inGroup(
              "term %s with vote %s conflicts with the saved term %s and vote %s"
                  .formatted(term, vote, state.term(), state.vote())));
    }
    if (!same || !Objects.equals(vote, state.vote())) {
      write(state.withTerm(term, vote));
    }
  }

  /** Saves this replica's identity. */
  public synchronized void saveIdentity(Bytes identity) {
    checkWritable();
    if (!identity.equals(state.identity())) {
      write(state.withIdentity(identity));
    }
  }

  /** Saves the group's initial members. */
  public synchronized void saveMembers(Bytes members) {
    checkWritable();
    if (!members.equals(state.members())) {
      write(state.withMembers(members));
    }
  }

  /**
   * Saves a snapshot's metadata. If the log has no entry with the snapshot's index and term, the
   * snapshot came from another replica, and the entries up to its index are discarded because they
   * may have diverged.
   *
   * <p>That decision is stored with the snapshot and never made again, because the entry that it is
   * based on may be dropped before the state record is.
   */
  public synchronized void saveSnapshotMetadata(SnapshotMetadata snapshot) {
    checkWritable();
    long last = state.snapshot().index();
    if (snapshot.index() <= last) {
      throw appender.violation(
          inGroup("snapshot index: " + snapshot.index() + " (expected: > " + last + ")"));
    }
    boolean isLocal =
        entryIndex.contains(snapshot.index())
            && entryIndex.term(snapshot.index()) == snapshot.term();
    write(state.withSnapshotMetadata(snapshot, isLocal ? state.discarded() : snapshot.index()));
  }

  /**
   * Records that the group's engine has durably applied all entries up to {@code index}, which may
   * be past the end of the log after a crash. An entry is released once both this index and the
   * snapshot cover it. An index lower than an earlier one is ignored.
   */
  public synchronized void appliedDurably(long index) {
    checkWritable();
    if (index > state.applied()) {
      write(state.withApplied(index));
    }
  }

  /** Throws DAMAGED if the engine has lost entries, which the group would still count as stored. */
  public void checkNoDataLost(long applied) {
    long durable = state().applied();
    if (applied < durable) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "group %s: the engine ends at entry %s but had synced entry %s, so its files were lost or"
                  .formatted(group, applied, durable)
              + " replaced");
    }
  }

  /**
   * Reads an entry.
   *
   * @throws KvException NOT_FOUND if the entry was released, truncated or never appended; DAMAGED
   *     if it cannot be read
   */
  public LoggedEntry entry(long index) {
    while (true) {
      long position = positionOf(index);
      Bytes record;
      try {
        record = log.read(position);
      } catch (KvException e) {
        if (e.code() == ErrorCode.NOT_FOUND && position != positionOf(index)) {
          // Compaction moved the entry between the lookup and the read.
          continue;
        }
        throw damaged(index, position, e);
      }
      return decode(index, position, record);
    }
  }

  /**
   * Returns the entries from {@code from} to {@code to}, inclusive. The stream reads them lazily
   * and fails like {@link #entry}.
   */
  public Stream<LoggedEntry> entries(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(this::entry);
  }

  /** Returns the term of an entry, or throws NOT_FOUND if the log does not have it. */
  public synchronized int term(long index) {
    positionOf(index);
    return entryIndex.term(index);
  }

  private synchronized long positionOf(long index) {
    if (!entryIndex.contains(index)) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          inGroup(
              "entry %s is not in the log, which has entries %s to %s"
                  .formatted(index, entryIndex.first(), entryIndex.next() - 1)));
    }
    return entryIndex.position(index);
  }

  private LoggedEntry decode(long index, long position, Bytes record) {
    LogRecord decoded;
    try {
      decoded = LogRecord.decode(record);
    } catch (KvException e) {
      throw damaged(index, position, e);
    }
    if (decoded instanceof LogRecord.Entry entry
        && entry.group() == group
        && entry.entry().index() == index) {
      return entry.entry();
    }
    throw damaged(index, position, null);
  }

  private KvException damaged(long index, long position, @Nullable KvException cause) {
    if (cause != null && cause.code() == ErrorCode.CLOSED) {
      return cause;
    }
    return new KvException(
        ErrorCode.DAMAGED,
        Outcome.NOT_APPLIED,
        "group %s: cannot read entry %s at position %s of the shared log: %s"
            .formatted(
                group,
                index,
                position,
                cause == null ? "found a different record" : cause.getMessage()),
        cause);
  }

  @GuardedBy("this")
  private void write(GroupState next) {
    statePosition = appender.append(LogRecord.state(group, next.checked()));
    state = next;
    releaseEntries();
  }

  /** Keeps entries from {@code index} on readable even if a snapshot covers them. Not persisted. */
  public synchronized void retainFrom(long index) {
    retained = index;
    releaseEntries();
  }

  /** Like {@link #retainFrom}, for another replica instead of the consensus. */
  public synchronized void holdFrom(long index) {
    held = index;
    releaseEntries();
  }

  /** Returns the first entry that the consensus has. Earlier ones are only on disk. */
  synchronized long firstConsensusIndex() {
    return Math.max(entryIndex.first(), Math.min(state.snapshot().index() + 1, retained));
  }

  /** Releases entries that are no longer needed. Discarded entries are never retained. */
  @GuardedBy("this")
  private void releaseEntries() {
    long needed = Math.min(state.base() + 1, Math.min(retained, held));
    entryIndex.startAt(Math.max(state.discarded() + 1, needed));
    lastIndex = entryIndex.next() - 1;
  }

  private void checkWritable() {
    appender.check(Outcome.NOT_APPLIED);
    if (forgotten) {
      throw KvException.notApplied(
          ErrorCode.CLOSED, "group " + group + " was removed from the shared log");
    }
  }

  private String inGroup(String message) {
    return "group " + group + ": " + message;
  }

  /** Deletes all of the group's records. Later writes fail with CLOSED. */
  synchronized void forget() {
    checkWritable();
    appender.append(LogRecord.forgotten(group));
    forgotten = true;
    entryIndex.startAt(entryIndex.next());
  }

  /** Returns the lowest position of this group's live records, at most {@code end}. */
  synchronized long lowestPosition(long end) {
    long lowest = end;
    if (!forgotten) {
      lowest = statePosition == 0 ? end : Math.min(end, statePosition);
      for (long index = entryIndex.first(); index < entryIndex.next(); index++) {
        lowest = Math.min(lowest, entryIndex.position(index));
      }
    }
    return lowest;
  }

  /** Returns the index of the last live entry stored before {@code position}, or 0. */
  synchronized long lastIndexBefore(long position) {
    for (long index = entryIndex.next() - 1; position > 0 && index >= entryIndex.first(); index--) {
      if (entryIndex.position(index) < position) {
        return index;
      }
    }
    return 0;
  }

  /** Returns the estimated space of the live records before position {@code cut}. */
  synchronized long bytesBefore(long cut) {
    boolean includesState = !forgotten && statePosition != 0 && statePosition < cut;
    long bytes =
        includesState ? SizeEstimator.spaceOf(LogRecord.state(group, state).remaining()) : 0;
    for (long index = entryIndex.first(); index < entryIndex.next(); index++) {
      bytes +=
          entryIndex.position(index) < cut ? SizeEstimator.spaceOf(entryIndex.bytes(index)) : 0;
    }
    return bytes;
  }

  /**
   * Copies live records from before {@code cut} to the end of the log, up to about {@code quota}
   * bytes.
   *
   * @return the bytes copied; if less than the quota, no live record remains before the cut
   */
  long copyForward(long cut, long quota) {
    long copied = copyState(cut);
    for (long index = firstIndex(); copied < quota && index <= lastIndex(); index++) {
      copied += copyEntry(index, cut);
    }
    return copied;
  }

  private synchronized long copyState(long cut) {
    if (forgotten || statePosition == 0 || statePosition >= cut) {
      return 0;
    }
    ByteBuffer record = LogRecord.state(group, state);
    int bytes = record.remaining();
    statePosition = appender.append(record);
    return bytes;
  }

  private long copyEntry(long index, long cut) {
    long position;
    synchronized (this) {
      if (!entryIndex.contains(index) || entryIndex.position(index) >= cut) {
        return 0;
      }
      position = entryIndex.position(index);
    }
    Bytes record = log.read(position);
    decode(index, position, record);
    synchronized (this) {
      // The entry may have been released, truncated or replaced during the read.
      if (forgotten || !entryIndex.contains(index) || entryIndex.position(index) != position) {
        return 0;
      }
      entryIndex.move(index, appender.append(record.asByteBuffer()));
      return record.length();
    }
  }
}
