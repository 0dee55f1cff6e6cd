package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one group keeps in the shared log: its entries, and its {@link GroupState}. Thread-safe.
 *
 * <p><b>Durability.</b> What a method wrote survives the end of the process when it returns, and
 * power loss when a {@link SharedLog#sync} that was called after it has returned. What is durable
 * is always all that was written up to some moment, by all groups, and nothing of what followed.
 *
 * <p><b>Errors.</b> After a write that failed, of whichever group, all further ones are refused
 * with the same code. A write against the rules (a gap between entries, a term that goes back, a
 * second vote in a term) is INTERNAL and counts as failed: what this replica knows cannot be
 * trusted then.
 */
public final class GroupLog {
  private final long group;
  private final PhysicalLog log;
  private final Appends appends;
  private final EntryRun run;
  private GroupState state;

  /** Where the state is, or 0 if none was ever written. */
  private long statePosition;

  /** The first entry that somebody in this process may read again, whatever the state says. */
  private long retained = Long.MAX_VALUE;

  private boolean forgotten;

  GroupLog(
      long group,
      PhysicalLog log,
      Appends appends,
      GroupState state,
      long statePosition,
      EntryRun run) {
    this.group = group;
    this.log = log;
    this.appends = appends;
    this.state = state;
    this.statePosition = statePosition;
    this.run = run;
  }

  /** Returns the number of the group. */
  public long group() {
    return group;
  }

  /** Returns what the group keeps besides its entries. */
  public synchronized GroupState state() {
    return state;
  }

  /** Returns whether nothing was ever written. */
  public synchronized boolean isFresh() {
    return statePosition == 0 && run.next() == 1;
  }

  /** Returns the index of the first entry that is there, or the one after the last if none is. */
  public synchronized long firstIndex() {
    return run.first();
  }

  /** Returns the index of the last entry, or that of the trim mark if none is after it. */
  public synchronized long lastIndex() {
    return run.next() - 1;
  }

  /** Adds the entry that follows the last. */
  public synchronized void append(long index, int term, int kind, Bytes data) {
    checkWritable();
    if (index != run.next()) {
      throw appends.refuse(at("entry " + index, "entry " + run.next()));
    }
    ByteBuffer record = LogRecord.entry(group, new LoggedEntry(index, term, kind, data));
    int bytes = record.remaining();
    run.add(appends.append(record), term, bytes);
  }

  /** Makes void the entries from {@code index} on, which is after the trim mark. */
  public synchronized void truncateFrom(long index) {
    checkWritable();
    if (index <= state.trimMark().index()) {
      throw appends.refuse(
          at("truncation from " + index, "after the trim mark " + state.trimMark().index()));
    }
    if (index < run.next()) {
      appends.append(LogRecord.truncation(group, index));
      run.truncateFrom(index);
    }
  }

  /** Keeps the term and for whom this replica voted in it. */
  public synchronized void saveTerm(int term, @Nullable Bytes vote) {
    checkWritable();
    boolean same = term == state.term();
    if (term < state.term() || (same && state.vote() != null && !state.vote().equals(vote))) {
      throw appends.refuse(
          at(
              "term " + term + ", vote " + vote,
              "a term >= " + state.term() + " and one vote, now " + state.vote()));
    }
    if (!same || !Objects.equals(vote, state.vote())) {
      write(state.withTerm(term, vote));
    }
  }

  /** Keeps who this replica is. */
  public synchronized void saveIdentity(Bytes identity) {
    checkWritable();
    if (!identity.equals(state.identity())) {
      write(state.withIdentity(identity));
    }
  }

  /** Keeps who the group's first members were. */
  public synchronized void saveMembers(Bytes members) {
    checkWritable();
    if (!members.equals(state.members())) {
      write(state.withMembers(members));
    }
  }

  /**
   * Keeps a trim mark. If the log does not have the very entry it names, the snapshot came from
   * elsewhere: what is here up to there may be another history, and is void.
   */
  public synchronized void saveSnapshotMetadata(SnapshotMetadata mark) {
    checkWritable();
    long last = state.trimMark().index();
    if (mark.index() <= last) {
      throw appends.refuse(at("trim mark " + mark.index(), "> " + last));
    }
    boolean ours = run.contains(mark.index()) && run.term(mark.index()) == mark.term();
    write(state.withSnapshotMetadata(mark, ours ? state.discarded() : mark.index()));
  }

  /**
   * Says that the group's engine durably holds the effects of all entries up to {@code index},
   * which may be ahead of what the log has after a crash. Entries are let go of below both this and
   * the trim mark. A lower index than before says nothing new.
   */
  public synchronized void appliedDurably(long index) {
    checkWritable();
    if (index > state.applied()) {
      write(state.withApplied(index));
    }
  }

  /**
   * Returns one entry.
   *
   * @throws KvException NOT_FOUND if it is not there: let go of, void, or not yet appended; DAMAGED
   */
  public LoggedEntry entry(long index) {
    while (true) {
      long position = positionOf(index);
      Bytes record;
      try {
        record = log.read(position);
      } catch (KvException e) {
        if (e.code() == ErrorCode.NOT_FOUND && position != positionOf(index)) {
          // It was carried forward between the two steps, and its old place dropped.
          continue;
        }
        throw damaged(index, position, e);
      }
      return decode(index, position, record);
    }
  }

  /**
   * Returns the entries from {@code from} to {@code to}, both inclusive, read as they are asked
   * for, with the errors of {@link #entry}.
   */
  public Stream<LoggedEntry> entries(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(this::entry);
  }

  /**
   * Returns the term of an entry.
   *
   * @throws KvException NOT_FOUND as in {@link #entry}
   */
  public synchronized int term(long index) {
    positionOf(index);
    return run.term(index);
  }

  private synchronized long positionOf(long index) {
    if (!run.contains(index)) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          at("entry " + index, "from " + run.first() + " to " + (run.next() - 1)));
    }
    return run.position(index);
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
        "group %s: entry %s cannot be read at position %s of the log: %s"
            .formatted(
                group, index, position, cause == null ? "it is not there" : cause.getMessage()),
        cause);
  }

  private void write(GroupState next) {
    statePosition = appends.append(LogRecord.state(group, next.checked()));
    state = next;
    letGo();
  }

  /**
   * Says from which entry on consensus may read entries again, though a snapshot stands for them.
   * Not written down: it is for this process.
   */
  public synchronized void retainFrom(long index) {
    retained = index;
    letGo();
  }

  /** What another history may have written is never read again. */
  private void letGo() {
    long needed = Math.min(state.base() + 1, retained);
    run.startAt(Math.max(state.discarded() + 1, needed));
  }

  private void checkWritable() {
    appends.check(Outcome.NOT_APPLIED);
    if (forgotten) {
      throw KvException.notApplied(ErrorCode.CLOSED, "group " + group + " was forgotten");
    }
  }

  private String at(String found, String expected) {
    return "group %s: %s (expected: %s)".formatted(group, found, expected);
  }

  /** Makes void all that was written. Later writes are refused: CLOSED. */
  synchronized void forget() {
    checkWritable();
    appends.append(LogRecord.forgotten(group));
    forgotten = true;
    run.startAt(run.next());
  }

  /**
   * Returns the lowest position at which something is that is still needed, at most {@code end}.
   */
  synchronized long lowestPosition(long end) {
    long lowest = end;
    if (!forgotten) {
      lowest = statePosition == 0 ? end : Math.min(end, statePosition);
      for (long index = run.first(); index < run.next(); index++) {
        lowest = Math.min(lowest, run.position(index));
      }
    }
    return lowest;
  }

  /** Returns the last entry that is needed and before a position, or 0. */
  synchronized long lastIndexBefore(long position) {
    for (long index = run.next() - 1; position > 0 && index >= run.first(); index--) {
      if (run.position(index) < position) {
        return index;
      }
    }
    return 0;
  }

  /** Returns about how many bytes are needed and before {@code cut}. */
  synchronized long bytesBefore(long cut) {
    boolean stateIs = !forgotten && statePosition != 0 && statePosition < cut;
    long bytes = stateIs ? LogRecord.state(group, state).remaining() : 0;
    for (long index = run.first(); index < run.next(); index++) {
      bytes += run.position(index) < cut ? run.bytes(index) : 0;
    }
    return bytes;
  }

  /**
   * Writes again what is needed and before {@code cut}, entries up to about {@code quota} bytes.
   *
   * @return how many bytes; if fewer than the quota, nothing that is needed is before the cut any
   *     more
   */
  long carry(long cut, long quota) {
    long carried = carryState(cut);
    for (long index = firstIndex(); carried < quota && index <= lastIndex(); index++) {
      carried += carryEntry(index, cut);
    }
    return carried;
  }

  private synchronized long carryState(long cut) {
    if (forgotten || statePosition == 0 || statePosition >= cut) {
      return 0;
    }
    ByteBuffer record = LogRecord.state(group, state);
    int bytes = record.remaining();
    statePosition = appends.append(record);
    return bytes;
  }

  private long carryEntry(long index, long cut) {
    long position;
    synchronized (this) {
      if (!run.contains(index) || run.position(index) >= cut) {
        return 0;
      }
      position = run.position(index);
    }
    Bytes record = log.read(position);
    decode(index, position, record);
    synchronized (this) {
      // Meanwhile it may have become void, or another entry may have taken its index.
      if (forgotten || !run.contains(index) || run.position(index) != position) {
        return 0;
      }
      run.move(index, appends.append(record.asByteBuffer()));
      return record.length();
    }
  }
}
