package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What makes a retried command happen once. Each session remembers the results that its client has
 * not acknowledged, by sequence, as in Ongaro's dissertation (2014), section 6.3, with a window
 * instead of one result so that a client may have many commands under way.
 *
 * <p>Held in memory and, by the same batch as what the commands changed, in the table {@code
 * session}. Changed by one thread; {@link #count} and {@link #hasIdleSince} are for any.
 */
public final class ReplicaSessions {
  /** Adds changes of the session table to the batch of the log entry that is being applied. */
  public interface RecordWriter {
    /** Writes a record, or deletes it if {@code record} is null. */
    void write(Bytes key, @Nullable Bytes record);
  }

  /** After how many records one command ends no further session: an entry has to stay small. */
  public static final int EXPIRED_RECORDS = 8192;

  private final ConcurrentSkipListMap<Long, ReplicaSession> sessions =
      new ConcurrentSkipListMap<>();
  private final AtomicInteger count = new AtomicInteger();

  /** Those that the entry which is being applied has used. */
  private final Set<ReplicaSession> used = new LinkedHashSet<>();

  public ReplicaSessions(StorageEngine engine, Table table) {
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        of(ReplicaSession.numberOf(key)).restore(key, cursor.value());
      }
    }
  }

  private ReplicaSession of(long number) {
    ReplicaSession known = sessions.get(number);
    if (known != null) {
      return known;
    }
    ReplicaSession made = new ReplicaSession(number);
    sessions.put(number, made);
    count.incrementAndGet();
    return made;
  }

  private void use(ReplicaSession session, long now) {
    session.use(now);
    used.add(session);
  }

  public void register(long number, long now) {
    use(of(number), now);
  }

  public int count() {
    return count.get();
  }

  public boolean hasIdleSince(long hybridTime) {
    return sessions.values().stream().anyMatch(session -> session.lastUsed() < hybridTime);
  }

  /** Returns a time before which so many sessions were last used, and a few more at most. */
  public long idleSince(int sessionCount) {
    return sessions.values().stream()
        .map(ReplicaSession::lastUsed)
        .sorted()
        .skip(Math.max(0, sessionCount - 1))
        .findFirst()
        .map(lastUsed -> lastUsed + 1)
        .orElse(0L);
  }

  /** Ends sessions that were last used before {@code idleSince}, by number, up to a bound. */
  public Result.Deleted expire(long idleSince, RecordWriter writer) {
    long ended = 0;
    int records = 0;
    Iterator<ReplicaSession> all = sessions.values().iterator();
    while (all.hasNext()) {
      ReplicaSession session = all.next();
      if (session.lastUsed() >= idleSince) {
        continue;
      }
      if (records >= EXPIRED_RECORDS) {
        return new Result.Deleted(ended, true);
      }
      records += session.remove(writer);
      used.remove(session);
      all.remove();
      count.decrementAndGet();
      ended++;
    }
    return new Result.Deleted(ended, false);
  }

  /**
   * Takes note of what the client has seen, and returns the answer to a command that is not to be
   * executed: the one it was given before, or a refusal; null if it is to be executed.
   */
  public @Nullable Result answered(Submission submission, long now) {
    ReplicaSession session = sessions.get(submission.session());
    if (session == null) {
      return Result.Refused.expired(submission.session());
    }
    use(session, now);
    SessionWindow<Result> window = session.window;
    window.acknowledge(submission.acknowledged());
    Result refusal = window.refusal(submission.sequence());
    if (refusal != null) {
      return refusal;
    }
    Result earlier = window.get(submission.sequence());
    if (earlier == null && window.size() >= SessionWindow.SIZE) {
      return new Result.Refused(
          ErrorCode.OVERLOADED,
          Outcome.NOT_APPLIED,
          "the session has %s results that were not acknowledged (expected: < %s)"
              .formatted(window.size(), SessionWindow.SIZE));
    }
    return earlier;
  }

  /** Remembers what became of a command that {@link #answered} let through. */
  public void remember(Submission submission, Result result) {
    ReplicaSession session = sessions.get(submission.session());
    if (session != null) {
      session.remember(submission.sequence(), result);
    }
  }

  /** Writes down what an entry has changed, when all its commands were executed. */
  public void save(RecordWriter writer) {
    for (ReplicaSession session : used) {
      session.save(writer);
    }
    used.clear();
  }
}
