package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.session.ReplicaSessions;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a log of commands makes of an engine. Deterministic: two engines that are fed the same log,
 * from wherever each was left, have equal content, whatever their kind.
 *
 * <p>A log entry, or several that come together, are one batch of the engine, with the last one's
 * index in it, so that after a crash the log is applied again from there. A command sees what
 * earlier ones changed; one whose condition does not hold fails alone. What the commands do and
 * answer does not depend on which entries came together. Time is the entries' timestamps: an entry
 * that has expired by then is absent.
 *
 * <p>{@link #apply} is for one thread; {@link #read} and the rest for any. The engine is not closed
 * by this.
 */
public final class KeyspaceStateMachine {
  /** There is no expired entry. */
  public static final long NOTHING_EXPIRED = -1;

  private static final Bytes APPLIED = Bytes.utf8("applied");

  private final StorageEngine engine;
  private final Durability durability;
  private final Tables tables;
  private final ReplicaSessions sessions;
  private final PreparedTransactions transactions;
  private volatile long appliedIndex;
  private volatile long appliedTimestamp;
  private volatile long visibleIndex;
  private volatile boolean keepsPrevious;
  private List<StoredChange> changes = List.of();
  private @Nullable RuntimeException failure;

  private KeyspaceStateMachine(StorageEngine engine, Durability durability) {
    this.engine = engine;
    this.durability = durability;
    this.tables = new Tables(engine);
    StoreLayout.claim(engine, tables.meta(), StoreLayout.REPLICA, durability);
    Bytes applied = engine.get(tables.meta(), APPLIED);
    if (applied != null) {
      ByteBuffer fields = MetaRecord.open(APPLIED, applied);
      appliedIndex = fields.getLong();
      appliedTimestamp = fields.getLong();
      visibleIndex = appliedIndex;
    }
    this.sessions = new ReplicaSessions(engine, tables.session());
    this.transactions =
        new PreparedTransactions(engine, tables.hasTransactions() ? tables.transaction() : null);
  }

  /**
   * Makes the state machine of an engine, where its last entry left it.
   *
   * @param durability what an entry's batch has survived when it was applied; NONE for an engine
   *     that leaves the log to others
   * @throws KvException WRONG_ENGINE if the engine holds an embedded store, DAMAGED,
   *     FORMAT_TOO_NEW, IO_ERROR
   */
  public static KeyspaceStateMachine open(StorageEngine engine, Durability durability) {
    return new KeyspaceStateMachine(engine, durability);
  }

  /**
   * Says of an engine, which holds the entries of keyspaces and nothing else, that they are the
   * state after a log entry. Durable on return.
   */
  public static void begin(StorageEngine engine, long index, long timestamp) {
    Table meta = engine.table(MetaRecord.TABLE);
    StoreLayout.claim(engine, meta, StoreLayout.REPLICA, StoreLayout.unlogged(engine));
    engine.put(meta, APPLIED, applied(index, timestamp), StoreLayout.unlogged(engine));
    engine.sync();
  }

  private static Bytes applied(long index, long timestamp) {
    ByteBuffer fields = ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(timestamp);
    return MetaRecord.seal(APPLIED, fields);
  }

  /**
   * Returns the state machine of the same engine, where the last batch that was written left it:
   * what takes the place of one whose engine had no room for an entry.
   */
  public KeyspaceStateMachine reopened() {
    return new KeyspaceStateMachine(engine, durability);
  }

  /** Returns the index of the last entry that was applied, or 0. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the hybrid time of the last entry that was applied, or 0. */
  public long appliedTimestamp() {
    return appliedTimestamp;
  }

  /** Returns whether an entry has ever had an expiry or a lease here. */
  public boolean hasExpiring() {
    return tables.hasExpiring();
  }

  /** Returns how many sessions there are. */
  public int sessions() {
    return sessions.count();
  }

  /**
   * Returns the hybrid time before which so many sessions were last used, or a few more where
   * several were used at once; looks at all.
   */
  public long sessionsIdleSince(int sessionCount) {
    return sessions.idleSince(sessionCount);
  }

  /** Returns whether there is a session that was last used before a hybrid time; looks at all. */
  public boolean hasSessionsIdleSince(long hybridTime) {
    return sessions.hasIdleSince(hybridTime);
  }

  /**
   * Returns from where on {@link Command.RemoveExpired} has something to do, or {@link
   * #NOTHING_EXPIRED}.
   *
   * @param from what an earlier call returned, or 0
   * @param now the millisecond since 1970
   */
  public long firstExpired(long from, long now) {
    KeyspaceReader index = tables.hasExpiring() ? tables.reader(ExpiryIndex.KEYSPACE) : null;
    Bytes first = index == null ? null : index.first(ExpiryIndex.due(from, now));
    return first == null ? NOTHING_EXPIRED : ExpiryIndex.notBefore(first);
  }

  /**
   * Applies log entries, in order of their index, in as few batches of the engine as they fit into.
   * Those at or below {@link #appliedIndex} do nothing.
   *
   * @return for each entry a result for each of its commands, or an empty list if it was applied
   *     before
   * @throws KvException if the engine fails; the replica must stop, as its state is not known any
   *     more: every later call fails
   */
  public List<List<Result>> apply(List<LogEntry> entries) {
    if (failure != null) {
      throw new KvException(
          ErrorCode.INTERNAL,
          Outcome.NOT_APPLIED,
          "an earlier entry could not be applied: open the engine anew",
          failure);
    }
    try {
      List<List<Result>> results = new ArrayList<>(entries.size());
      EntryChanges told = new EntryChanges(keepsPrevious);
      changes = new ArrayList<>();
      Overlay overlay = new Overlay(engine, tables, told);
      long index = appliedIndex;
      long now = appliedTimestamp;
      for (LogEntry entry : entries) {
        if (entry.index() <= index) {
          results.add(List.of());
          continue;
        }
        if (!overlay.hasRoomForAnEntry()) {
          write(overlay, index, now);
          changes.addAll(told.take());
          overlay = new Overlay(engine, tables, told);
        }
        index = entry.index();
        long stamped = Math.max(entry.timestamp(), now);
        now = Math.max(entry.notBefore(), stamped);
        overlay.beginEntry(index);
        if (HybridLogicalClock.isJump(stamped, now) && entry.extendsLeases()) {
          overlay.beginCommand(new ValueHeader(index, 0, now, ValueHeader.NEVER));
          overlay.extendLeases(stamped);
        }
        results.add(apply(entry, now, overlay));
      }
      if (index > appliedIndex) {
        write(overlay, index, now);
        changes.addAll(told.take());
      }
      return results;
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Returns what the last call of {@link #apply} has changed in the engine, though it may have
   * failed then; for the same thread.
   */
  public List<StoredChange> changes() {
    return changes;
  }

  /** Says whether changes are to have the value there was before, which costs a read for each. */
  public void keepPrevious(boolean isWanted) {
    keepsPrevious = isWanted;
  }

  private List<Result> apply(LogEntry entry, long now, Overlay overlay) {

    List<Submission> submissions = entry.submissions();
    List<Result> results = new ArrayList<>(submissions.size());
    for (int ordinal = 0; ordinal < submissions.size(); ordinal++) {
      overlay.beginCommand(new ValueHeader(entry.index(), ordinal, now, ValueHeader.NEVER));
      results.add(once(submissions.get(ordinal), now, overlay));
    }
    sessions.save(overlay::session);
    return results;
  }

  /**
   * Makes everything that was applied before this call durable. For any thread.
   *
   * @return the index up to which every entry has survived the loss of power
   * @throws KvException if the engine cannot claim durability any more; the replica must stop
   */
  public long sync() {
    long index = appliedIndex;
    engine.sync();
    return index;
  }

  /** Reads a page for a backup, as {@link Export#scan}. For any thread. */
  public Export.Entries export(int keyspace, @Nullable Bytes from, long sinceMillis) {
    return tables.export(keyspace, from, sinceMillis);
  }

  /** Reads one entry as of the last applied log entry; null if it is absent or has expired. */
  public @Nullable Entry get(int keyspace, Bytes key) {
    KeyspaceReader reader = tables.reader(keyspace);
    return reader == null ? null : reader.get(key, appliedTimestamp);
  }

  /**
   * Answers a query as of one moment, the last applied log entry or later. Takes no more memory
   * than an answer has, but a count reads its whole range. Blocks on the disk; for any thread.
   *
   * @param hybridTime the time of the caller's clock, by which entries expire also while nothing is
   *     written
   * @param late says whether its time is up; asked now and then
   * @return what {@link Query} says; of a keyspace to which nothing was written, nothing
   * @throws KvException NOT_APPLIED: TOO_LARGE, DEADLINE_EXCEEDED, and as the engine's reads
   */
  public Response read(Query query, long hybridTime, BooleanSupplier late) {
    return query.execute(
        tables.reader(query.keyspace()),
        tables.hasExpiring()
            ? Math.max(hybridTime, appliedTimestamp)
            : KeyspaceReader.NOTHING_EXPIRES,
        () -> {
          if (late.getAsBoolean()) {
            throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "the call's time was up");
          }
        });
  }

  /**
   * Returns whether a query concerns what a transaction holds, so that its answer would not be true
   * for long: it is to be asked again soon. For any thread.
   */
  public boolean isHeld(Query query) {
    return transactions.holds(query, tables.hasExpiring());
  }

  /** Returns whether a transaction holds something that a command needs. For any thread. */
  public boolean isHeld(ReadWriteSet footprint) {
    return transactions.holds(footprint);
  }

  /** Returns whether a transaction is prepared here and not yet resolved. For any thread. */
  public boolean isPrepared(TransactionId id) {
    return transactions.isPrepared(id);
  }

  /**
   * Returns transactions that were prepared before a hybrid time and not resolved since, with the
   * groups that decide them. For any thread.
   */
  public Map<TransactionId, Long> preparedBefore(long hybridTime) {
    return transactions.preparedBefore(hybridTime);
  }

  /** Returns what was decided before a hybrid time, and not forgotten since. For any thread. */
  public Map<TransactionId, Decision> decidedBefore(long hybridTime) {
    return transactions.decidedBefore(hybridTime);
  }

  /**
   * Returns the last log entry that a read which has returned may have seen: what a session must
   * not go back behind. The batch that is being written counts.
   */
  public long visibleIndex() {
    return visibleIndex;
  }

  private void write(Overlay overlay, long index, long now) {
    visibleIndex = index;
    try (WriteBatch batch = engine.newBatch()) {
      overlay.writeTo(batch);
      batch.put(tables.meta(), APPLIED, applied(index, now));
      engine.write(batch, durability);
    }
    appliedTimestamp = now;
    appliedIndex = index;
    transactions.written();
  }

  private Result once(Submission submission, long now, Overlay overlay) {
    if (submission.session() == Submission.NO_SESSION) {
      return execute(submission.command(), now, overlay);
    }
    Result answered = sessions.answered(submission, now);
    if (answered != null) {
      return answered;
    }
    Result result = execute(submission.command(), now, overlay);
    if (isFinal(submission.command(), result)) {
      sessions.remember(submission, result);
    }
    return result;
  }

  /** What did nothing may be done later, in the same place of the session. */
  private static boolean isFinal(Command command, Result result) {
    return !(result instanceof Result.Locked)
        && (!(command instanceof Command.Decide) || result instanceof Result.Decided);
  }

  private Result execute(Command command, long now, Overlay overlay) {
    if (command instanceof Command.RegisterSession register) {
      sessions.register(register.session(), now);
      return new Result.Done();
    } else if (command instanceof Command.ExpireSessions expire) {
      return sessions.expire(expire.idleSince(), overlay::session);
    } else if (command instanceof Command.RemoveExpired expired) {
      return overlay.removeExpired(expired.from(), transactions);
    } else if (command instanceof Command.Advance) {
      return new Result.Done();
    } else if (command instanceof Command.Purge purge) {
      overlay.mute();
      return execute(purge.removal(), now, overlay);
    } else if (command instanceof Command.TwoPhase part) {
      return transactions.execute(part, now, overlay);
    } else if (transactions.holds(command)) {
      return new Result.Locked();
    }
    return ((Operation) command).execute(overlay);
  }
}
