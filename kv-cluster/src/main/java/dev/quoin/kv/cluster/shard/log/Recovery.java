package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Replays the physical log to rebuild each group's log. */
final class Recovery {
  private record Location(long position, int term, int bytes) {}

  /** A group during replay. Its entries may have gaps until the replay reaches their copies. */
  private static final class ReplayedGroup {
    GroupState state = GroupState.EMPTY;
    long statePosition;
    final TreeMap<Long, Location> entries = new TreeMap<>();

    void add(LogRecord.Entry entry, Location location) {
      long index = entry.entry().index();
      if (index > state.base()) {
        entries.put(index, location);
      }
    }

    void setState(GroupState next, long position) {
      state = next;
      statePosition = position;
      entries.headMap(next.base(), true).clear();
    }
  }

  private final PhysicalLog log;
  private final LogAppender appender;
  private final SizeEstimator sizes;
  private final Map<Long, ReplayedGroup> groups = new HashMap<>();

  Recovery(PhysicalLog log, LogAppender appender, SizeEstimator sizes) {
    this.log = log;
    this.appender = appender;
    this.sizes = sizes;
  }

  /** Returns the group logs by group number, or throws DAMAGED or FORMAT_TOO_NEW. */
  Map<Long, GroupLog> run() {
    try (LogCursor cursor = log.cursor(0)) {
      while (cursor.next()) {
        Bytes record = cursor.record();
        sizes.appended(cursor.position(), record.length());
        replay(decode(cursor.position(), record), cursor.position(), record.length());
      }
    }
    Map<Long, GroupLog> logs = new HashMap<>();
    groups.forEach((group, replayed) -> logs.put(group, toGroupLog(group, replayed)));
    return logs;
  }

  private static LogRecord decode(long position, Bytes record) {
    try {
      return LogRecord.decode(record);
    } catch (KvException e) {
      throw new KvException(
          e.code() == ErrorCode.FORMAT_TOO_NEW ? ErrorCode.FORMAT_TOO_NEW : ErrorCode.DAMAGED,
          Outcome.NOT_APPLIED,
          "cannot decode the record at position "
              + position
              + " of the shared log: "
              + e.getMessage(),
          e);
    }
  }

  private void replay(LogRecord record, long position, int bytes) {
    if (record instanceof LogRecord.Forgotten) {
      groups.remove(record.group());
      return;
    }
    ReplayedGroup replayed = groups.computeIfAbsent(record.group(), group -> new ReplayedGroup());
    if (record instanceof LogRecord.Entry entry) {
      replayed.add(entry, new Location(position, entry.entry().term(), bytes));
    } else if (record instanceof LogRecord.Truncation truncation) {
      replayed.entries.tailMap(truncation.from(), true).clear();
    } else if (record instanceof LogRecord.State state) {
      replayed.setState(state.state(), position);
    }
  }

  private GroupLog toGroupLog(long group, ReplayedGroup replayed) {
    GroupState state = replayed.state;
    EntryIndex entryIndex = new EntryIndex(state.base() + 1);
    replayed.entries.forEach((index, location) -> {
      if (index != entryIndex.next()) {
        throw missingEntry(group, entryIndex.next(), "the next entry found is " + index);
      }
      entryIndex.add(location.position(), location.term(), location.bytes());
    });
    if (entryIndex.next() <= state.snapshot().index()) {
      throw missingEntry(
          group, entryIndex.next(), "the snapshot index is " + state.snapshot().index());
    }
    return new GroupLog(group, log, appender, state, replayed.statePosition, entryIndex);
  }

  private static KvException missingEntry(long group, long missing, String detail) {
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "group %s: entry %s is missing from the shared log (%s)".formatted(group, missing, detail));
  }
}
