package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.Internal;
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
 * The sessions of a replica, which make a retried command execute only once. Each session keeps its
 * unacknowledged results in a {@link SessionWindow}.
 *
 * <p>Sessions are written to the table {@code session} in the same batch as the commands' changes,
 * and held in memory without their large results. One thread modifies them; {@link #count}, {@link
 * #bytes}, {@link #idleSince} and {@link #hasIdleSince} are thread-safe.
 */
@Internal
public final class ReplicaSessions {
  /** The session table, with the changes that are not yet in the engine. */
  public interface Records {
    /** Returns a record, or null if it is absent. */
    @Nullable Bytes readSession(Bytes key);

    /** Writes a record with the current log entry, or deletes it if {@code record} is null. */
    void writeSession(Bytes key, @Nullable Bytes record);
  }

  /** The number of deleted records at which {@link #expire} stops, to keep a log entry small. */
  public static final int MAX_EXPIRED_RECORDS = 8192;

  private final ConcurrentSkipListMap<Long, ReplicaSession> sessions =
      new ConcurrentSkipListMap<>();
  private final AtomicInteger count = new AtomicInteger();

  private volatile long bytes;

  /** The sessions that the current log entry has used. */
  private final Set<ReplicaSession> used = new LinkedHashSet<>();

  /**
   * The session that was added to {@link #used} last. Its next command usually follows directly.
   */
  private @Nullable ReplicaSession current;

  /** Replaces the sessions with those in the table. */
  public void load(StorageEngine engine, Table table) {
    sessions.clear();
    count.set(0);
    used.clear();
    current = null;
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        of(ReplicaSession.numberOf(key)).restore(key, cursor.value());
      }
    }
    bytes = sessions.values().stream().mapToLong(ReplicaSession::recount).sum();
  }

  private ReplicaSession of(long number) {
    ReplicaSession known = sessions.get(number);
    if (known != null) {
      return known;
    }
    ReplicaSession created = new ReplicaSession(number);
    sessions.put(number, created);
    count.incrementAndGet();
    return created;
  }

  private void use(ReplicaSession session, long now) {
    session.use(now);
    if (session != current) {
      used.add(session);
      current = session;
    }
  }

  private @Nullable ReplicaSession find(long number) {
    return current != null && current.number == number ? current : sessions.get(number);
  }

  public void register(long number, long now) {
    use(of(number), now);
  }

  public int count() {
    return count.get();
  }

  /** Returns the approximate memory usage. */
  public long bytes() {
    return bytes;
  }

  public boolean hasIdleSince(long hybridTime) {
    return sessions.values().stream().anyMatch(session -> session.lastUsed() < hybridTime);
  }

  /** Returns the {@code idleSince} that expires the oldest {@code sessionCount} sessions. */
  public long idleSince(int sessionCount) {
    return sessions.values().stream()
        .map(ReplicaSession::lastUsed)
        .sorted()
        .skip(Math.max(0, sessionCount - 1))
        .findFirst()
        .map(lastUsed -> lastUsed + 1)
        .orElse(0L);
  }

  /** Ends sessions last used before {@code idleSince}, in order of number, up to a size limit. */
  public Result.Deleted expire(long idleSince, Records writer) {
    long ended = 0;
    int records = 0;
    Iterator<ReplicaSession> all = sessions.values().iterator();
    // Leaders use the time 0 as a no-op, which must be cheap.
    while (idleSince != 0 && all.hasNext()) {
      ReplicaSession session = all.next();
      if (session.lastUsed() >= idleSince) {
        continue;
      }
      if (records >= MAX_EXPIRED_RECORDS) {
        return new Result.Deleted(ended, true);
      }
      records += session.remove(writer);
      grow(-session.countedBytes());
      used.remove(session);
      current = null;
      all.remove();
      count.decrementAndGet();
      ended++;
    }
    return new Result.Deleted(ended, false);
  }

  /**
   * Records the client's acknowledgement. Returns the stored result of a retried command, a
   * rejection, or null if the command should be executed.
   */
  public @Nullable Result earlierResult(Submission submission, long now, Records records) {
    ReplicaSession session = find(submission.session());
    if (session == null) {
      return Result.Refused.expired(submission.session());
    }
    use(session, now);
    SessionWindow<Object> window = session.window;
    window.acknowledge(submission.acknowledged());
    Result refusal = window.refusal(submission.sequence());
    if (refusal != null) {
      return refusal;
    }
    Result earlier = session.result(submission.sequence(), records);
    if (earlier == null && window.size() >= SessionWindow.SIZE) {
      return new Result.Refused(
          ErrorCode.OVERLOADED,
          Outcome.NOT_APPLIED,
          "the session has %s unacknowledged results; the limit is %s"
              .formatted(window.size(), SessionWindow.SIZE));
    }
    return earlier;
  }

  /** Stores the result of a command for which {@link #earlierResult} returned null. */
  public void remember(Submission submission, Result result) {
    ReplicaSession session = find(submission.session());
    if (session != null) {
      session.remember(submission.sequence(), result);
    }
  }

  /**
   * Writes the records of all used sessions. Called after the last command of a log entry.
   *
   * @param roomBytes the room for large results. A command whose result does not fit still executes
   *     only once, but its retry fails as IN_DOUBT
   */
  public void save(Records writer, long roomBytes) {
    long left = roomBytes;
    for (ReplicaSession session : used) {
      left -= session.save(writer, left);
      grow(session.recount());
    }
    used.clear();
    current = null;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes.
  private void grow(int more) {
    if (more != 0) {
      bytes += more;
    }
  }
}
