package dev.quoin.kv.cluster.shard.state;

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
import dev.quoin.kv.core.history.ChangeBlock;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.core.session.ReplicaSessions;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a log of commands to an engine. Deterministic: engines of any kind that apply the same
 * log have equal content.
 *
 * <p>One or more log entries are written as one engine batch, together with the last index, from
 * which the log is replayed after a crash. A command sees the changes of earlier commands, and a
 * failed condition affects only its own command. Effects and results do not depend on how entries
 * are batched. Entries expire by the timestamps in the log.
 *
 * <p>Only one thread may call {@link #apply}, {@link #execute} and {@link #write}; the other
 * methods are thread-safe unless they say otherwise. The caller closes the engine.
 */
public final class KeyspaceStateMachine {
  /** The result of {@link #firstExpired} if nothing is due. */
  public static final long NOTHING_EXPIRED = -1;

  /** The result of a command that reached a group on the wrong side of a split's cutover. */
  public static final Result.Refused NOT_SERVING =
      new Result.Refused(
          ErrorCode.UNAVAILABLE,
          Outcome.NOT_APPLIED,
          "the shard is switching over in a split; retry shortly");

  private static final Result.Refused OBSOLETE_STEP =
      new Result.Refused(
          ErrorCode.CONDITION_FAILED,
          Outcome.NOT_APPLIED,
          "the step does not belong to the current attempt of the split");

  /** Stands for an earlier attempt of a transaction that ran in one group, before a split. */
  private static final TransactionId UNCOORDINATED = new TransactionId(0, 0);

  private final StorageEngine engine;
  private final Durability durability;
  private final long maxBatchBytes;
  private final Tables tables;
  private final ReplicaSessions sessions = new ReplicaSessions();
  private final PreparedTransactions transactions;
  private final StateReader reads;
  private final AtomicLong addedRecords = new AtomicLong();
  private volatile long appliedIndex;
  private volatile long appliedTimestamp;
  private volatile long visibleIndex;
  private volatile IntPredicate keepsPrevious = _ -> false;
  private volatile Map<Integer, Evictor> evictors = Map.of();

  /** The role as of the last log entry that was executed. Only for the applying thread. */
  private SplitState split;

  /** The last log entry that gave a child a new page. Only for the applying thread. */
  private long filledIndex;

  /** The role as of the last log entry that was written. */
  private volatile ShardRole visibleRole;

  /** The dropped keyspaces that need no more purging, although a split keeps their tables. */
  private final Set<Integer> purgedDuringSplit = ConcurrentHashMap.newKeySet();

  /**
   * The keyspaces that the log has purged, and that this node's catalog may not know are dropped.
   */
  private final Set<Integer> purged = ConcurrentHashMap.newKeySet();

  private final EntryChanges changeLog = new EntryChanges();

  /** The changes that were executed and not yet written, or null. */
  private @Nullable Overlay unwritten;

  // The index and time of the last log entry that was executed, written or not.
  private long executedIndex;
  private long executedTimestamp;

  /** The size of the changes and results of the entries that the current call has executed. */
  private long producedBytes;

  private LongConsumer memory = bytes -> {};
  private @Nullable Throwable failure;

  private KeyspaceStateMachine(StorageEngine engine, Tables tables, Durability durability) {
    this.engine = engine;
    this.durability = durability;
    this.maxBatchBytes = engine.limits().batchBytes();
    this.tables = tables;
    StoreLayout.claim(engine, tables.meta(), StoreLayout.REPLICA, durability);
    AppliedRecord applied = AppliedRecord.read(engine, tables.meta());
    appliedIndex = applied.index();
    appliedTimestamp = applied.timestamp();
    visibleIndex = appliedIndex;
    executedIndex = appliedIndex;
    executedTimestamp = appliedTimestamp;
    this.split = SplitState.decode(engine.get(tables.meta(), SplitState.KEY));
    this.visibleRole = split.role();
    // Until a child has all pages, it may have only some records of a session.
    if (split.role() != ShardRole.FILLING) {
      sessions.load(engine, tables.session());
    }
    this.transactions =
        new PreparedTransactions(engine, tables.hasTransactions() ? tables.transaction() : null);
    this.reads = new StateReader(engine, tables, transactions);
  }

  /**
   * Opens the state machine of an engine, at the last log entry that the engine contains.
   *
   * @param durability the durability of each batch; NONE for an engine that relies on the node's
   *     log
   * @throws KvException WRONG_ENGINE if the engine holds an embedded store; DAMAGED, FORMAT_TOO_NEW
   *     or IO_ERROR
   */
  public static KeyspaceStateMachine open(StorageEngine engine, Durability durability) {
    return new KeyspaceStateMachine(engine, new Tables(engine), durability);
  }

  /** Durably marks an engine that holds only entries as a replica at log index {@code index}. */
  public static void initialize(StorageEngine engine, long index, long timestamp) {
    initialize(engine, index, timestamp, ShardRole.SERVING);
  }

  /** Durably marks an empty engine as the child of a split, at log index {@code index}. */
  public static void initializeChild(StorageEngine engine, long index) {
    initialize(engine, index, 0, ShardRole.FILLING);
  }

  private static void initialize(StorageEngine engine, long index, long timestamp, ShardRole role) {
    Table meta = engine.table(MetaRecord.TABLE);
    StoreLayout.claim(engine, meta, StoreLayout.REPLICA, StoreLayout.unlogged(engine));
    if (role != ShardRole.SERVING || engine.get(meta, SplitState.KEY) != null) {
      engine.put(
          meta, SplitState.KEY, SplitState.of(role, 0).encode(), StoreLayout.unlogged(engine));
      new Tables(engine).dropChanged();
    }
    engine.put(
        meta,
        AppliedRecord.KEY,
        new AppliedRecord(index, timestamp).encode(),
        StoreLayout.unlogged(engine));
    engine.sync();
  }

  /**
   * Returns a new state machine at the last batch that was written to this engine. It replaces one
   * that failed because the disk was full.
   */
  public KeyspaceStateMachine reopened() {
    return new KeyspaceStateMachine(engine, tables.reopened(), durability);
  }

  /**
   * Removes the empty tables that dropped keyspaces leave, and the changed keys that a crash at the
   * end of a split leaves. No other thread may be using the engine.
   */
  public void dropEmptyTables() {
    try {
      if (!split.role().tracks()) {
        tables.dropChanged();
      }
      tables.dropEmpty();
    } catch (KvException e) {
      System.getLogger(KeyspaceStateMachine.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot remove empty tables; will retry at the next start",
              e);
    }
  }

  /**
   * Returns the dropped keyspaces that still have a table, the newest first. The next write removes
   * those tables that are empty. No command can tell an empty table from none, so replicas need not
   * agree.
   */
  public List<Integer> releaseTables(IntPredicate isDropped) {
    purged.removeIf(isDropped::test);
    List<Integer> dropped =
        tables.open().stream()
            .filter(keyspace -> keyspace != ExpiryIndex.KEYSPACE && isDropped.test(keyspace))
            .filter(keyspace -> !purgedDuringSplit.contains(keyspace))
            .sorted(Comparator.reverseOrder())
            .toList();
    dropped.forEach(tables::release);
    return dropped;
  }

  /** Returns whether a purge of a keyspace was applied, until {@link #releaseTables} names it. */
  public boolean hasPurged(int keyspace) {
    return hasPurges() && purged.contains(keyspace);
  }

  /** Returns whether {@link #hasPurged} holds for any keyspace. */
  public boolean hasPurges() {
    return !purged.isEmpty();
  }

  /** Returns whether a command needs a new table while too many dropped keyspaces keep theirs. */
  public boolean lacksTableFor(Command command) {
    return tables.open().size() >= Tables.MAX_TABLES
        && !tables.open().containsAll(ReadWriteSet.of(command).writtenKeyspaces());
  }

  /** Returns the index of the last applied log entry, or 0. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the hybrid time of the last applied log entry, or 0. */
  public long appliedTimestamp() {
    return appliedTimestamp;
  }

  /** Returns whether an entry has ever had an expiry or a lease here. */
  public boolean hasExpiring() {
    return tables.hasExpiring();
  }

  /** Returns false while a split keeps the group from executing the requests of clients. */
  public boolean isServing() {
    return visibleRole.serves();
  }

  /** Returns whether a split is copying this group. */
  public boolean isBeingCopied() {
    return visibleRole.tracks();
  }

  /** Returns whether a command is one that even a group that is not serving executes. */
  public static boolean ignoresRole(Command command) {
    return command instanceof Command.SplitStep
        || command instanceof Command.Abort
        || command instanceof Command.Resolve
        || command instanceof Command.Forget;
  }

  public int sessions() {
    return sessions.count();
  }

  /** Returns the approximate memory usage of the sessions. */
  public long sessionBytes() {
    return sessions.bytes();
  }

  /** Returns the approximate memory usage of the prepared transactions. */
  public long preparedBytes() {
    return transactions.bytes();
  }

  /**
   * Returns a hybrid time before which the oldest {@code sessionCount} sessions, plus ties, were
   * last used. Examines all sessions.
   */
  public long sessionsIdleSince(int sessionCount) {
    return sessions.idleSince(sessionCount);
  }

  /** Returns whether any session was last used before a hybrid time. Examines all sessions. */
  public boolean hasSessionsIdleSince(long hybridTime) {
    return sessions.hasIdleSince(hybridTime);
  }

  /**
   * Returns the time of the first due record in the expiry index, at which {@link
   * Command.RemoveExpired} should start, or {@link #NOTHING_EXPIRED}.
   *
   * @param from the result of an earlier call, or 0
   * @param now the current time in milliseconds since 1970
   */
  public long firstExpired(long from, long now) {
    KeyspaceReader index = tables.hasExpiring() ? tables.reader(ExpiryIndex.KEYSPACE) : null;
    Bytes first = index == null ? null : index.first(ExpiryIndex.due(from, now));
    return first == null ? NOTHING_EXPIRED : ExpiryIndex.notBefore(first);
  }

  /** Returns the number of records that were added to the expiry index since the last call. */
  public long takeAddedRecords() {
    return addedRecords.getAndSet(0);
  }

  /** Continues a search of the expiry index, for {@link Command.RemoveStale}. May block on disk. */
  public List<Bytes> findStale(StaleRecords search, long nowMillis, int limit) {
    return search.next(engine, tables.of(ExpiryIndex.KEYSPACE), tables::stored, nowMillis, limit);
  }

  /** Returns the evictors to which puts are reported, by keyspace number. Initially empty. */
  public Map<Integer, Evictor> evictors() {
    return evictors;
  }

  /** Replaces the {@link #evictors}. They are no part of the replicated state. */
  public void evictors(Map<Integer, Evictor> others) {
    evictors = Map.copyOf(others);
  }

  /** Performs one {@link Evictor#step} on a keyspace. May block on disk. */
  public List<Evictor.Victim> findVictims(Evictor evictor, int keyspace, long hybridTime) {
    return evictor.step(tables.reader(keyspace), Math.max(hybridTime, appliedTimestamp));
  }

  /**
   * Applies log entries, given in index order, in as few engine batches as possible. Entries at or
   * below {@link #appliedIndex} are skipped.
   *
   * @return for each entry the results of its commands, or an empty list if it was skipped
   * @throws KvException if the engine fails. The state is then unknown, so the replica must stop;
   *     every later call fails
   */
  public List<List<Result>> apply(List<LogEntry> entries) {
    List<List<Result>> results = execute(entries);
    write();
    return results;
  }

  /**
   * Like {@link #apply}, but may keep the changes in memory until {@link #write}. Later commands
   * see them there. Reads do not, and {@link #appliedIndex} does not count them.
   */
  public List<List<Result>> execute(List<LogEntry> entries) {
    return execute(entries, Long.MAX_VALUE, bytes -> {});
  }

  /**
   * Like {@link #execute(List)}, but only for the first entries. A few bytes in the log can read or
   * rewrite megabytes, which stay in memory until the caller has taken the results and the changes.
   *
   * @param maxBytes the size of changes and results after which no further entry is executed
   * @param memory receives the size of large unwritten changes as they grow. May block
   * @return the results of the entries that were executed or skipped, at least one
   */
  public List<List<Result>> execute(List<LogEntry> entries, long maxBytes, LongConsumer memory) {
    checkNotFailed();
    this.memory = memory;
    producedBytes = 0;
    try {
      List<List<Result>> results = new ArrayList<>(entries.size());
      for (LogEntry entry : entries) {
        results.add(entry.index() <= executedIndex ? List.of() : execute(entry));
        if (producedBytes >= maxBytes) {
          break;
        }
      }
      return results;
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  private List<Result> execute(LogEntry entry) {
    ShardRole before = split.role();
    // A child loads its sessions from the engine when it starts to serve.
    if (unwritten != null && (!unwritten.hasRoomFor(entry) || before == ShardRole.FILLING)) {
      write();
    }
    if (unwritten == null) {
      unwritten = new Overlay(engine, tables, changeLog, bytes -> memory.accept(bytes));
    }
    Overlay overlay = unwritten;
    long stamped = Math.max(entry.timestamp(), executedTimestamp);
    long now = Math.max(entry.notBefore(), stamped);
    executedIndex = entry.index();
    executedTimestamp = now;
    changeLog.begin(entry, keepsPrevious);
    overlay.beginEntry();
    overlay.trackChanges(before.tracks());
    if (HybridLogicalClock.isJump(stamped, now) && entry.extendsLeases() && before.serves()) {
      overlay.beginCommand(new ValueHeader(entry.index(), 0, now, ValueHeader.NEVER));
      overlay.extendLeases(stamped);
    }
    List<Submission> submissions = entry.submissions();
    List<Result> results = new ArrayList<>(submissions.size());
    for (int ordinal = 0; ordinal < submissions.size(); ordinal++) {
      overlay.beginCommand(new ValueHeader(entry.index(), ordinal, now, ValueHeader.NEVER));
      Result result = executeOnce(submissions.get(ordinal), now, overlay);
      producedBytes += result.valueBytes();
      results.add(result);
    }
    producedBytes += overlay.entryBytes();
    sessions.save(overlay, overlay.roomForResults());
    transactions.endEntry();
    overlay.endEntry();
    if (submissions.size() == 1 && submissions.get(0).command() instanceof BatchOperation) {
      overlay.writeIndexAheadIfTooLarge(durability);
    }
    if (before.tracks() && !split.role().tracks()) {
      write();
      tables.dropChanged();
    }
    return results;
  }

  /** Writes the changes of all executed log entries as one batch. Fails like {@link #apply}. */
  public void write() {
    checkNotFailed();
    Overlay overlay = unwritten;
    if (overlay == null) {
      return;
    }
    visibleIndex = executedIndex;
    try (WriteBatch batch = engine.newBatch()) {
      overlay.writeTo(batch);
      batch.put(
          tables.meta(),
          AppliedRecord.KEY,
          new AppliedRecord(executedIndex, executedTimestamp).encode());
      engine.write(batch, durability);
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    unwritten = null;
    addedRecords.addAndGet(overlay.addedRecords());
    if (!evictors.isEmpty()) {
      overlay.reportPuts(evictors);
    }
    appliedTimestamp = executedTimestamp;
    appliedIndex = executedIndex;
    visibleRole = split.role();
    transactions.written();
    changeLog.markWritten();
    // A split reads all tables of its parent.
    if (!visibleRole.tracks()) {
      purgedDuringSplit.clear();
      tables.dropReleased();
    }
  }

  private void checkNotFailed() {
    if (failure != null) {
      throw new KvException(
          ErrorCode.INTERNAL,
          Outcome.NOT_APPLIED,
          "an earlier log entry failed to apply; reopen the engine",
          failure);
    }
  }

  /**
   * Returns the changes that were written to the engine since the last call, even if applying then
   * failed. Only for the applying thread, after {@link #write} or a failure.
   */
  public ChangeBlock takeChanges() {
    return changeLog.takeWritten();
  }

  /** Sets the keyspaces whose changes include the previous value, at the cost of one read each. */
  public void keepPrevious(IntPredicate keyspaces) {
    keepsPrevious = keyspaces;
  }

  /**
   * Makes all log entries applied before this call durable.
   *
   * @return the index up to which all entries survive a power loss
   * @throws KvException if the engine can no longer guarantee durability; the replica must stop
   */
  public long sync() {
    long index = appliedIndex;
    engine.sync();
    return index;
  }

  /**
   * Runs one step of a scrub, and returns whether its pass is complete. May block on disk.
   *
   * @throws KvException DAMAGED if a record is corrupt
   */
  public boolean scrub(Scrub scrub) {
    return scrub.step(engine, tables.permanent());
  }

  /** Returns the state after the last batch that was written, which the caller must close. */
  public FrozenState freeze() {
    return tables.freeze();
  }

  /**
   * Takes a snapshot of ranges that a prepared transaction has locked. Call it once the prepare is
   * applied.
   *
   * @throws KvException HISTORY_GONE if the locks have been released; CONFLICT if another
   *     transaction delays an expiry in the ranges
   */
  public HeldSnapshot hold(SnapshotQuery.Open open) {
    Held lock = transactions.find(open.id().lock());
    if (lock != null) {
      if (isLocked(lock.keys())) {
        throw KvException.notApplied(
            ErrorCode.CONFLICT, "an entry has expired under the lock of a transaction");
      }
      HeldSnapshot snapshot =
          new HeldSnapshot(
              engine,
              open.parts(),
              tables::reader,
              tables.hasExpiring(),
              state -> appliedTimestamp,
              lock.since());
      if (isPrepared(open.id().lock())) {
        return snapshot;
      }
      snapshot.close();
    }
    throw KvException.notApplied(ErrorCode.HISTORY_GONE, "a shard has released its locks");
  }

  /**
   * Takes a snapshot of the current state, whose entries expire as of the log's time. As with
   * {@link #read}, the result says whether it may be used.
   *
   * @param hybridTime the caller's current time, or 0 for the time of the log
   * @param owner receives the snapshot, and must close it even if this method throws
   */
  public Reading take(SnapshotQuery.Take query, long hybridTime, Consumer<HeldSnapshot> owner) {
    checkServing();
    return reads.take(query, hybridTime, owner);
  }

  /** Reads a page for a backup, as {@link Export#scan} does. */
  public Export.Entries export(int keyspace, @Nullable Bytes from, long sinceMillis) {
    checkServing();
    return tables.export(keyspace, from, sinceMillis);
  }

  /** Returns an entry as of the last applied log entry, or null if it is absent or has expired. */
  public @Nullable Entry get(int keyspace, Bytes key) {
    KeyspaceReader reader = tables.reader(keyspace);
    return reader == null ? null : reader.get(key, appliedTimestamp);
  }

  /**
   * Executes a query on one snapshot, no older than the last applied log entry. May block on disk.
   * Memory use is bounded by the response, but a count reads its whole range. A keyspace that was
   * never written reads as empty.
   *
   * @param hybridTime the caller's current time, so that entries expire even while the log is idle;
   *     or 0 for the time of the log
   * @param isTimedOut returns whether the call has timed out; polled periodically
   * @throws KvException TOO_LARGE, DEADLINE_EXCEEDED, or a read failure of the engine
   */
  public Reading read(Query query, long hybridTime, BooleanSupplier isTimedOut) {
    if (query instanceof Query.ReadCopy copy) {
      if (!visibleRole.tracks()) {
        throw OBSOLETE_STEP.toException();
      }
      CopyPage page = ParentRows.read(engine, tables, copy, appliedIndex, appliedTimestamp);
      return new Reading(new Response.Exported(page.write(new BinaryWriter()).finish()), 0, false);
    }
    checkServing();
    return reads.read(query, appliedTimestamp, hybridTime, Tables.deadlineCheck(isTimedOut));
  }

  private void checkServing() {
    if (!isServing()) {
      throw NOT_SERVING.toException();
    }
  }

  /**
   * Returns the current locks. Call it after the state that a read needs is applied, and before the
   * read.
   */
  public Locks locks() {
    return Locks.of(transactions.visible());
  }

  /**
   * Returns the index of the last log entry that has prepared a transaction in this process, or 0.
   */
  public long lastLockIndex() {
    return transactions.lastLockIndex();
  }

  /** Returns whether a command's keys conflict with the locks of a prepared transaction. */
  public boolean isLocked(ReadWriteSet keys) {
    return transactions.isLocked(keys, appliedTimestamp);
  }

  /** Returns whether a transaction is prepared here and not yet resolved. */
  public boolean isPrepared(TransactionId id) {
    return transactions.find(id) != null;
  }

  /** Returns whether a transaction is prepared here with checks but no steps. */
  public boolean onlyChecks(TransactionId id) {
    Held held = transactions.find(id);
    return held != null && held.prepared().steps().isEmpty();
  }

  public long maxBatchBytes() {
    return maxBatchBytes;
  }

  /** Returns the cost of a command, which for a commit is that of the steps prepared here. */
  public WriteCost cost(Command command) {
    Held held =
        command instanceof Command.Resolve resolve && resolve.time() != 0
            ? transactions.find(resolve.id())
            : null;
    return WriteCost.of(held == null ? command : held.prepared());
  }

  /** Returns unresolved transactions prepared before a hybrid time, with their deciding groups. */
  public Map<TransactionId, Long> preparedBefore(long hybridTime) {
    return transactions.preparedBefore(hybridTime);
  }

  /** Returns the retained decisions of transactions that committed before a hybrid time. */
  public Map<TransactionId, Decision> decidedBefore(long hybridTime) {
    return transactions.decidedBefore(hybridTime);
  }

  /**
   * Returns the highest log index that a finished read may have seen, including the batch being
   * written. A client's later sequential reads must not see an older state.
   */
  public long visibleIndex() {
    return visibleIndex;
  }

  private Result executeOnce(Submission submission, long now, Overlay overlay) {
    if (!split.role().serves() && !ignoresRole(submission.command())) {
      return NOT_SERVING;
    }
    if (submission.session() == Submission.NO_SESSION) {
      return execute(submission.command(), now, overlay);
    }
    Result earlierResult = sessions.earlierResult(submission, now, overlay);
    // The stored result of a prepare is no decision, even though it has the same type.
    if (earlierResult instanceof Result.Transacted done
        && done.failedCheck() < Command.Decline.OFFSET
        && submission.command() instanceof Command.TwoPhase
        && !(submission.command() instanceof Command.Prepare)) {
      return new Result.Decided(UNCOORDINATED, 0, done);
    } else if (earlierResult != null) {
      return earlierResult;
    }
    Result result = execute(submission.command(), now, overlay);
    if (isFinal(submission.command(), result)) {
      sessions.remember(submission, result);
    }
    return result;
  }

  /** Returns false if the command had no effect and may run again with the same sequence number. */
  private static boolean isFinal(Command command, Result result) {
    return !(result instanceof Result.Locked)
        && (!(command instanceof Command.Decide) || result instanceof Result.Decided);
  }

  private Result execute(Command command, long now, Overlay overlay) {
    return switch (command) {
      case Operation operation -> executeUnlessLocked(operation, now, overlay);
      case Command.RegisterSession register -> {
        sessions.register(register.session(), now);
        yield new Result.Done();
      }
      case Command.ExpireSessions expire -> sessions.expire(expire.idleSince(), overlay);
      case Command.RemoveExpired expired -> overlay.removeExpired(expired.from(), transactions);
      case Command.RemoveStale stale -> overlay.removeStale(stale.records());
      case Command.Evict evict -> overlay.evict(evict, transactions);
      case Command.Advance _ -> new Result.Done();
      case Command.Purge purge -> purge(purge, now, overlay);
      case Command.SplitStep step -> execute(step, overlay);
      case Command.Prepare _ when split.role() == ShardRole.DRAINING -> new Result.Aborted();
      case Command.TwoPhase part -> transactions.execute(part, now, overlay);
      case Command.Traced _ -> throw new IllegalArgumentException("a trace is not part of the log");
    };
  }

  private Result executeUnlessLocked(Operation operation, long now, Overlay overlay) {
    if (!transactions.isLocked(operation, now)) {
      return operation.execute(overlay);
    }
    return operation instanceof WriteAllOperation all
        ? all.without(write -> transactions.isLocked(write, now)).execute(overlay)
        : new Result.Locked();
  }

  private Result purge(Command.Purge purge, long now, Overlay overlay) {
    purged.add(purge.keyspace());
    overlay.mute();
    tables.release(purge.keyspace());
    Result result = execute(purge.removal(), now, overlay);
    if (split.role().tracks() && result instanceof Result.Deleted deleted && !deleted.more()) {
      purgedDuringSplit.add(purge.keyspace());
    }
    return result;
  }

  private Result execute(Command.SplitStep step, Overlay overlay) {
    boolean seals = step instanceof Command.SetRole set && set.role() == ShardRole.SEALED;
    // Commands cannot read the rows of a page before they are in the engine.
    boolean isEarly = step instanceof Command.SetRole && filledIndex == executedIndex;
    if (!split.accepts(step) || isEarly || (seals && transactions.prepared() > 0)) {
      return OBSOLETE_STEP;
    }
    if (!split.role().tracks()
        && split.after(step).role().tracks()
        && !transactions.allowsTracking(overlay)) {
      return new Result.Locked();
    }
    boolean wasFilling = split.role() == ShardRole.FILLING;
    if (step instanceof Command.Fill fill && fill.step() > split.step()) {
      filledIndex = executedIndex;
    }
    split = split.after(step);
    overlay.raw(tables.meta(), SplitState.KEY, split.encode());
    overlay.trackChanges(split.role().tracks());
    if (step instanceof Command.Fill fill) {
      fill.page()
          .rows()
          .forEach(row -> overlay.raw(tables.copied(row.table()), row.key(), row.stored()));
      if (fill.page().isLast()) {
        // An engine may sort its recent writes only when a cursor opens. Let it do so while the
        // parent still serves, instead of when the sessions are loaded and requests are waiting.
        engine.scan(tables.session(), ScanRange.all()).close();
      }
    }
    if (split.role() == ShardRole.FILLING) {
      return new Result.Filled(split.position());
    }
    if (wasFilling) {
      sessions.load(engine, tables.session());
    }
    return new Result.Updated(
        null, seals ? transactions.decidedBefore(Long.MAX_VALUE).size() : transactions.prepared());
  }
}
