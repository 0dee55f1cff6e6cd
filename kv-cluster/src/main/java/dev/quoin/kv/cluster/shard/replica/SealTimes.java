package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Submission;
import java.util.Arrays;
import java.util.List;

/**
 * The times of the entries with which backups have sealed a group. A busy group truncates its log
 * within seconds, so the latest ones are also kept in memory. Thread-safe.
 */
final class SealTimes {
  /** Covers the longest archive interval, at up to three seals per second. */
  private static final int MAX_SEALS = 2_048;

  private final ReplicaLog log;

  /** A ring of pairs of index and time, which grows on demand. */
  @GuardedBy("this")
  private long[] ring = new long[2];

  @GuardedBy("this")
  private int next;

  SealTimes(ReplicaLog log) {
    this.log = log;
  }

  /** Remembers a committed entry if it has a command that {@link Replica#advance} submits. */
  void record(LogEntry entry) {
    List<Submission> submissions = entry.submissions();
    for (int i = 0; i < submissions.size(); i++) {
      Command command = submissions.get(i).command();
      if (command instanceof Command.Advance
          || (command instanceof Command.ExpireSessions expire && expire.idleSince() == 0)) {
        add(entry.index(), entry.timestamp());
        return;
      }
    }
  }

  private synchronized void add(long index, long time) {
    if (next == 2 * MAX_SEALS) {
      next = 0;
    } else if (next == ring.length) {
      ring = Arrays.copyOf(ring, 2 * next);
    }
    ring[next++] = index;
    ring[next++] = time;
  }

  /** Returns the hybrid time of an applied entry, or 0 if it is unknown. May read the log. */
  long at(long index) {
    synchronized (this) {
      for (int i = 0; i < ring.length; i += 2) {
        if (ring[i] == index) {
          return ring[i + 1];
        }
      }
    }
    try {
      Bytes payload = log.read(index);
      return payload == null ? 0 : EntryCodec.timestamp(payload);
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return 0;
    }
  }
}
