package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a store. A write of a session is carried out once however often it is sent: what
 * became of it is written by the same batch of the engine as its effect, and answers every further
 * attempt until the client acknowledges it, as in Ongaro's dissertation (2014), section 6.3, with a
 * window instead of one result so that a client may have many writes under way.
 *
 * <p>Thread-safe. Sessions are found again when the engine is opened. A session that makes no write
 * for {@link SessionOptions#idle} ends, or sooner where there are too many: what it sends
 * afterwards is refused, IN_DOUBT, and never carried out.
 */
public final class SessionTable implements AutoCloseable {
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /** After how many records no further session is ended to make room: others wait for that. */
  private static final int MAX_ENDED_RECORDS = 8192;

  private final StorageEngine engine;
  private final Durability durability;
  private final Platform platform;
  private final Clock clock;
  private final SessionOptions options;
  private final SessionListener listener;
  private final long idleNanos;
  private final ConcurrentHashMap<Long, Session> sessions = new ConcurrentHashMap<>();
  private final ReentrantLock makingRoom = new ReentrantLock();

  /** Made when there is something to keep, so that a store can be served on a full disk. */
  private volatile @Nullable Table table;

  private volatile @Nullable Cancellable expiry;
  private volatile boolean closed;

  private SessionTable(
      StorageEngine engine,
      Durability durability,
      Platform platform,
      SessionOptions options,
      SessionListener listener) {
    this.engine = engine;
    this.durability = durability;
    this.platform = platform;
    this.clock = platform.clock();
    this.options = options;
    this.listener = listener;
    this.idleNanos = options.idle().toNanos();
  }

  /**
   * Finds the sessions of an engine, which the caller closes after this.
   *
   * @param durability what a session and the record of a write have survived; that of the writes
   * @throws KvException DAMAGED, FORMAT_TOO_NEW, IO_ERROR
   */
  public static SessionTable open(
      StorageEngine engine,
      Durability durability,
      Platform platform,
      SessionOptions options,
      SessionListener listener) {
    SessionTable opened = new SessionTable(engine, durability, platform, options, listener);
    opened.load();
    opened.scheduleExpiry();
    return opened;
  }

  private Table table() {
    Table made = table;
    if (made == null) {
      made = engine.table(SessionRecords.TABLE);
      engine.keepRoomFor(made);
      table = made;
    }
    return made;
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
                SessionRecords.session(key), number -> new Session(number, ""));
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

  /** Returns how many sessions there are. */
  public int count() {
    return sessions.size();
  }

  /**
   * Registers a session, with the durability of writes; one that is there stays as it is. Where
   * there are as many as there may be, some that are idle end: those of the clients who have most.
   *
   * @param number what its client drew at random, not 0
   * @param client who asks, as far as is known, to tell clients apart
   * @throws KvException NOT_APPLIED: INVALID_ARGUMENT, OVERLOADED if there are too many and none is
   *     idle; IO_ERROR
   */
  public void register(long number, String client) {
    if (number == RequestContext.NO_SESSION) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "session: 0 (expected: another number)");
    }
    boolean registered = false;
    while (!registered) {
      if (sessions.size() >= options.limit() && !sessions.containsKey(number)) {
        makeRoom();
      }
      Session session = sessions.computeIfAbsent(number, absent -> new Session(absent, client));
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
   * A full disk keeps nobody from opening a session, as who only removes something needs one too:
   * it is found again by the records of its writes, and if there are none its client opens another.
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

  /** Ends idle sessions. While somebody does, others need not wait: a few more do no harm. */
  private void makeRoom() {
    if (!makingRoom.tryLock()) {
      return;
    }
    try {
      int ended = 0;
      try (WriteBatch batch = engine.newBatch()) {
        for (Session session : IdleSessions.toEnd(sessions.values(), options.limit())) {
          if (batch.count() < MAX_ENDED_RECORDS
              && session.endIdle(clock.nanos(), 0, () -> remove(session.number(), batch))) {
            sessions.remove(session.number(), session);
            listener.expired(session.number());
            ended++;
          }
        }
        engine.write(batch, durability);
      }
      if (ended == 0) {
        throw KvException.notApplied(
            ErrorCode.OVERLOADED,
            "there are %s sessions, and all are busy (expected: < %s)"
                .formatted(sessions.size(), options.limit()));
      }
    } finally {
      makingRoom.unlock();
    }
  }

  /**
   * Carries a write of a session out, unless an earlier attempt did: then its result is returned,
   * for which this waits until the call's deadline if that attempt is still under way.
   *
   * @param context the session, sequence and acknowledgement
   * @param write carries it out; adds the receipt to the batch that holds the effect, or to one of
   *     its own where there is none
   * @throws KvException what {@code write} or the earlier attempt failed with. IN_DOUBT:
   *     INVALID_ARGUMENT if the sequence was acknowledged, SESSION_EXPIRED if the session is not
   *     known: only the client knows whether there was an earlier attempt. NOT_APPLIED: OVERLOADED
   *     if the window is full, INVALID_ARGUMENT for impossible numbers
   */
  public Result once(RequestContext context, Function<Receipt, Result> write) {
    Attempt attempt = attempt(context, write);
    attempt.confirm();
    return attempt.result();
  }

  /**
   * As {@link #once}, for a write that is not yet as durable on return as was promised: whoever
   * calls this settles the attempt when he knows.
   */
  public Attempt attempt(RequestContext context, Function<Receipt, Result> write) {
    long sequence = context.sequence();
    SessionWindow.checkSequence(context);
    Session session = sessions.get(context.session());
    if (session == null) {
      throw Result.Refused.expired(context.session()).toException();
    }
    Session.Begun begun = session.begin(sequence, context.acknowledged(), clock.nanos());
    return begun.first()
        ? carryOut(session, sequence, begun.slot(), write)
        : Attempt.of(begun.slot().await(context.remainingNanos(clock.nanos())));
  }

  private Attempt carryOut(
      Session session, long sequence, Slot slot, Function<Receipt, Result> write) {
    KvException failure = null;
    try {
      Receipt receipt = new Receipt(this, session, sequence);
      Result result = write.apply(receipt);
      if (!receipt.isAdded()) {
        throw new IllegalStateException("a write of a session left no record of itself");
      }
      receipt.written();
      return new Attempt(result, doubt -> settle(session, sequence, slot, result, doubt));
    } catch (KvException e) {
      failure = e;
      throw e;
    } catch (RuntimeException | Error e) {
      failure = KvException.inDoubt(ErrorCode.INTERNAL, "the write ended with " + e, e);
      throw e;
    } finally {
      if (failure != null) {
        session.fail(sequence, slot, failure, clock.nanos());
      }
    }
  }

  private void settle(
      Session session, long sequence, Slot slot, Result result, @Nullable KvException doubt) {
    if (doubt == null) {
      session.end(sequence, slot, result, clock.nanos());
    } else {
      session.fail(sequence, slot, doubt, clock.nanos());
    }
  }

  /** Adds the record of a write to a batch. */
  void record(WriteBatch batch, Session session, long sequence, Result result) {
    Table records = table();
    Bytes key = SessionRecords.key(session.number(), sequence);
    SessionRecords.Write write =
        new SessionRecords.Write(sequence, session.acknowledged(), clock.wallMillis(), result);
    batch.put(records, key, SessionRecords.write(key, write));
  }

  private void scheduleExpiry() {
    Duration pause = options.idle().dividedBy(4);
    Duration delay = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
    expiry = platform.scheduler().schedule(this::expire, delay);
    if (closed) {
      cancelExpiry();
    }
  }

  private void expire() {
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
    if (!closed) {
      scheduleExpiry();
    }
  }

  /** Removes all records of a session, in one batch. */
  private void remove(long number) {
    try (WriteBatch batch = engine.newBatch()) {
      remove(number, batch);
      engine.write(batch, durability);
    }
  }

  private void remove(long number, WriteBatch batch) {
    ScanRange records = ScanRange.forward(KeyRange.prefix(SessionRecords.key(number)));
    try (Cursor cursor = engine.scan(table(), records.withoutValues())) {
      while (cursor.next()) {
        batch.delete(table(), cursor.key());
      }
    }
  }

  private void cancelExpiry() {
    Cancellable due = expiry;
    if (due != null) {
      due.cancel();
    }
  }

  /** Ends the background work. The sessions stay in the engine, which is not closed by this. */
  @Override
  public void close() {
    closed = true;
    cancelExpiry();
  }
}
