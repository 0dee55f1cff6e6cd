package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a standalone node, which make a retried write execute only once. The result of a
 * write is stored in the same engine batch as its effect, and is returned to every retry until the
 * client acknowledges it; see {@link SessionWindow}.
 *
 * <p>Sessions survive a restart. A session ends after {@link SessionOptions#idle} without a write,
 * or earlier if there are too many, or if they use a quarter of the {@link ProcessMemory}. Its
 * later writes are not executed, and fail as IN_DOUBT. Thread-safe.
 */
@Internal
public final class SessionTable implements AutoCloseable {
  private static final Duration MAX_EXPIRY_INTERVAL = Duration.ofMinutes(5);

  /** The number of deleted records at which an eviction stops, because other calls wait for it. */
  private static final int MAX_EVICTED_RECORDS = 8192;

  private final StorageEngine engine;
  private final Durability durability;
  private final Clock clock;
  private final Scheduler scheduler;
  private final SessionOptions options;
  private final SessionListener listener;
  private final long idleNanos;
  private final ConcurrentHashMap<Long, Session> sessions = new ConcurrentHashMap<>();
  private final ReentrantLock evictionLock = new ReentrantLock();
  private final AtomicLong bytes = new AtomicLong();
  private final LongSupplier memory = bytes::get;

  /** Created on first use, so that a node can start on a full disk. */
  private volatile @Nullable Table table;

  private final BackgroundTask expiry;
  private final BackgroundTask shrinking;
  private volatile boolean closed;

  private SessionTable(
      StorageEngine engine,
      Durability durability,
      Platform platform,
      SessionOptions options,
      SessionListener listener) {
    this.engine = engine;
    this.durability = durability;
    this.clock = platform.clock();
    this.scheduler = platform.scheduler();
    this.options = options;
    this.listener = listener;
    this.idleNanos = options.idle().toNanos();
    Duration quarter = options.idle().dividedBy(4);
    Duration delay = quarter.compareTo(MAX_EXPIRY_INTERVAL) < 0 ? quarter : MAX_EXPIRY_INTERVAL;
    this.expiry =
        new BackgroundTask(platform.scheduler(), delay, this::expire, SessionTable::logFailure);
    this.shrinking =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::shrink, SessionTable::logFailure);
  }

  /**
   * Loads the sessions from an engine. The caller closes the engine after this table.
   *
   * @param durability the durability of session records, which must be that of the store's writes
   * @throws KvException DAMAGED, FORMAT_TOO_NEW or IO_ERROR
   */
  public static SessionTable open(
      StorageEngine engine,
      Durability durability,
      Platform platform,
      SessionOptions options,
      SessionListener listener) {
    SessionTable opened = new SessionTable(engine, durability, platform, options, listener);
    opened.load();
    opened.expiry.request();
    ProcessMemory.register(opened.memory);
    return opened;
  }

  private Table table() {
    Table current = table;
    if (current == null) {
      current = engine.table(SessionRecords.TABLE);
      engine.keepRoomFor(current);
      table = current;
    }
    return current;
  }

  private void load() {
    if (!engine.tableNames().contains(SessionRecords.TABLE)) {
      return;
    }
    long nowNanos = clock.nanos();
    long nowMillis = clock.wallMillis();
    try (Cursor cursor = engine.scan(table(), ScanRange.all())) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        Session session =
            sessions.computeIfAbsent(
                SessionRecords.session(key), number -> new Session(number, "", bytes));
        long usedMillis;
        if (SessionRecords.isSession(key)) {
          usedMillis = SessionRecords.registeredMillis(key, cursor.value());
        } else {
          SessionRecords.Write write = SessionRecords.write(key, cursor.value());
          session.restore(write);
          usedMillis = write.millis();
        }
        long idleMillis = Math.max(0, nowMillis - usedMillis);
        session.restoreUse(nowNanos - Duration.ofMillis(idleMillis).toNanos());
      }
    }
  }

  public int count() {
    return sessions.size();
  }

  /**
   * Registers a session, as durably as a write. Idempotent. At the session limit, evicts idle
   * sessions first, starting with the clients that have the most.
   *
   * @param number the random number that the client chose; not 0
   * @param client identifies the client, or is empty if unknown
   * @throws KvException INVALID_ARGUMENT; OVERLOADED if the limit is reached and no session could
   *     be evicted; IO_ERROR
   */
  public void register(long number, String client) {
    if (number == RequestContext.NO_SESSION) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "session: 0 (expected: nonzero)");
    }
    // Restarts the expiry if the scheduler has rejected it.
    expiry.request();
    boolean registered = false;
    while (!registered) {
      if (sessions.size() >= options.limit() && !sessions.containsKey(number) && !evict()) {
        throw KvException.notApplied(
            ErrorCode.OVERLOADED,
            "cannot open a session: %s are open, the limit is %s, and those chosen for eviction are busy"
                .formatted(sessions.size(), options.limit()));
      }
      shrinkIfTooLarge();
      Session session =
          sessions.computeIfAbsent(number, absent -> new Session(absent, client, bytes));
      try {
        registered = session.register(clock.nanos(), () -> save(number));
      } finally {
        if (!registered && session.endUnregistered()) {
          sessions.remove(number, session);
        }
      }
    }
  }

  /**
   * Persists a registration. A full disk is ignored, because a client needs a session to delete
   * data. After a restart, the session is restored from its write records; if it has none, the
   * client opens a new one.
   */
  private void save(long number) {
    Bytes key = SessionRecords.key(number);
    try {
      engine.put(table(), key, SessionRecords.registration(key, clock.wallMillis()), durability);
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
    }
  }

  private boolean isTooLarge() {
    return bytes.get() > Share.STANDALONE_SESSIONS.of(ProcessMemory.limitBytes());
  }

  private void shrinkIfTooLarge() {
    if (isTooLarge()) {
      shrinking.request();
    }
  }

  private void shrink() {
    if (!closed && isTooLarge() && evict()) {
      shrinkIfTooLarge();
    }
  }

  /**
   * Evicts idle sessions, unless another thread is doing so; a brief excess is harmless. Returns
   * false if the chosen sessions are all busy.
   */
  private boolean evict() {
    if (!evictionLock.tryLock()) {
      return true;
    }
    try {
      int ended = 0;
      try (WriteBatch batch = engine.newBatch()) {
        int limit = Math.min(options.limit(), sessions.size());
        for (Session session : IdleSessions.toEvict(sessions.values(), limit)) {
          if (batch.count() < MAX_EVICTED_RECORDS
              && session.endIdle(clock.nanos(), 0, () -> remove(session.number(), batch))) {
            sessions.remove(session.number(), session);
            listener.expired(session.number());
            ended++;
          }
        }
        engine.write(batch, removalDurability());
      }
      return ended > 0;
    } finally {
      evictionLock.unlock();
    }
  }

  /**
   * Executes a write, or returns the result of an earlier attempt. If that attempt is still in
   * flight, waits for it until the call's deadline.
   *
   * @param context the session, sequence number and acknowledgement
   * @param write executes the write and adds the receipt to its batch, even if it changes nothing
   * @throws KvException the failure of {@code write} or of the earlier attempt. With the outcome
   *     IN_DOUBT: INVALID_ARGUMENT if the sequence number was acknowledged, or SESSION_EXPIRED if
   *     the session is unknown. With NOT_APPLIED: OVERLOADED if the window is full, or
   *     INVALID_ARGUMENT if the sequence numbers are invalid
   */
  public Result once(RequestContext context, Function<Receipt, Result> write) {
    Attempt attempt = attempt(context, write);
    attempt.confirm();
    return attempt.result();
  }

  /**
   * Like {@link #once}, for a write that is not yet durable on return. The caller must confirm or
   * fail the attempt after the sync.
   */
  public Attempt attempt(RequestContext context, Function<Receipt, Result> write) {
    Receipt receipt = new Receipt(this, sessionOf(context), context.sequence());
    Slot earlier = receipt.begin(context.acknowledged(), clock.nanos());
    if (earlier == null) {
      return finish(receipt, write);
    }
    return Attempt.of(
        earlier == Slot.IN_RECORD
            ? recorded(context)
            : earlier.await(scheduler, context.remainingNanos(clock.nanos())));
  }

  /** Reads the result of a finished write. Its record may have been removed or reused just now. */
  private Result recorded(RequestContext context) {
    Bytes key = SessionRecords.key(context.session(), context.sequence());
    SessionRecords.Write write;
    try {
      Bytes record = engine.get(table(), key);
      if (record == null) {
        return Result.Refused.expired(context.session());
      }
      write = SessionRecords.write(key, record);
    } catch (KvException e) {
      throw KvException.inDoubt(
          e.code(), "cannot read the result of an earlier attempt: " + e.getMessage(), e);
    }
    return write.sequence() == context.sequence()
        ? write.result()
        : Result.Refused.forgotten(context.sequence(), write.acknowledged());
  }

  /**
   * Begins the first attempt of a write, which the caller must {@link #finish} or abandon. Returns
   * null for a retry or a rejected write, whose outcome {@link #attempt} reports.
   */
  public @Nullable Receipt tryBegin(RequestContext context, long nowNanos) {
    try {
      Receipt receipt = new Receipt(this, sessionOf(context), context.sequence());
      return receipt.begin(context.acknowledged(), nowNanos) == null ? receipt : null;
    } catch (KvException rejected) {
      return null;
    }
  }

  private Session sessionOf(RequestContext context) {
    SessionWindow.checkSequence(context);
    shrinkIfTooLarge();
    Session session = sessions.get(context.session());
    if (session == null) {
      throw Result.Refused.expired(context.session()).toException();
    }
    return session;
  }

  /** Completes a write that has begun, with the result or the failure of {@code write}. */
  public Attempt finish(Receipt receipt, Function<Receipt, Result> write) {
    try {
      Result result = write.apply(receipt);
      if (!receipt.isAdded()) {
        throw new IllegalStateException("the write did not add its receipt to a batch");
      }
      receipt.written();
      return new Attempt(result, receipt);
    } catch (KvException e) {
      receipt.fail(e);
      throw e;
    } catch (RuntimeException | Error e) {
      receipt.abandon(e);
      throw e;
    }
  }

  long nanos() {
    return clock.nanos();
  }

  /** Adds the record of a write to a batch. */
  void record(WriteBatch batch, Session session, long sequence, Result result) {
    Table records = table();
    Bytes key = SessionRecords.key(session.number(), sequence);
    SessionRecords.Write write =
        new SessionRecords.Write(sequence, session.acknowledged(), clock.wallMillis(), result);
    batch.put(records, key, SessionRecords.write(key, write));
  }

  private static void logFailure(Throwable failure) {
    System.getLogger(SessionTable.class.getName())
        .log(System.Logger.Level.WARNING, "failed to remove idle sessions; will retry", failure);
  }

  private void expire() {
    expiry.request();
    try {
      for (Session session : sessions.values()) {
        if (closed) {
          return;
        }
        if (session.endIdle(clock.nanos(), idleNanos, () -> remove(session.number()))) {
          sessions.remove(session.number(), session);
          listener.expired(session.number());
        }
      }
    } catch (KvException e) {
      if (!closed) {
        listener.expiryFailed(e);
      }
    }
  }

  /** Removes all records of a session, in one batch. */
  private void remove(long number) {
    try (WriteBatch batch = engine.newBatch()) {
      remove(number, batch);
      engine.write(batch, removalDurability());
    }
  }

  /** A session that a power loss brings back only ends again. */
  private Durability removalDurability() {
    return durability == Durability.SYNC ? Durability.BUFFERED : durability;
  }

  private void remove(long number, WriteBatch batch) {
    ScanRange records = ScanRange.forward(KeyRange.prefix(SessionRecords.key(number)));
    try (Cursor cursor = engine.scan(table(), records.withoutValues())) {
      while (cursor.next()) {
        batch.delete(table(), cursor.key());
      }
    }
  }

  /** Stops the background expiry. The sessions stay in the engine, which remains open. */
  @Override
  public void close() {
    closed = true;
    expiry.close();
    shrinking.close();
    ProcessMemory.unregister(memory);
  }

  /** Chooses the sessions to evict when a store has too many. */
  private static final class IdleSessions {
    /** Evicts 1/16 of the limit at once, so that not every new session has to sort all sessions. */
    private static final int EVICTION_DIVISOR = 16;

    /** A snapshot of a session's sort key, which can change during the sort. */
    private record Candidate(Session session, boolean isOverShare, long lastUsedNanos) {}

    /** Prefers sessions of clients with more than an even share, then the least recently used. */
    static List<Session> toEvict(Collection<Session> all, int limit) {
      List<Session> sessions = new ArrayList<>(all);
      Map<String, Integer> counts = new HashMap<>();
      sessions.forEach(session -> counts.merge(session.client(), 1, Integer::sum));
      int share = limit / Math.max(1, counts.size());
      // Nanosecond times may wrap around, so compare their difference.
      Comparator<Candidate> order =
          Comparator.comparing(Candidate::isOverShare)
              .reversed()
              .thenComparing(
                  (one, other) -> Long.signum(one.lastUsedNanos() - other.lastUsedNanos()));
      return sessions.stream()
          .map(session ->
              new Candidate(
                  session,
                  counts.getOrDefault(session.client(), 0) > share,
                  session.lastUsedNanos()))
          .sorted(order)
          .limit(Math.max(1, sessions.size() - limit + limit / EVICTION_DIVISOR))
          .map(Candidate::session)
          .toList();
    }
  }
}
