package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.replica.ApplyQueue.Committed;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.trace.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the engine in batches, off the Raft loop. Batches are not synced
 * individually, because the log can replay them. Instead, the engine is synced periodically and the
 * durable index is reported to the log.
 *
 * <p>Every replica must apply the same entries, so an entry that fails cannot be skipped. Instead,
 * the applier stops advancing. It is then in one or more of these states:
 *
 * <ul>
 *   <li><em>Stalled:</em> the disk is full. {@link StalledEntries} keeps the batch, and the applier
 *       retries it until there is room.
 *   <li><em>Repairing:</em> a read has met {@link Damage}, and the replica is fetching a copy from
 *       another one. The applier waits, because a copy that it had overtaken would be useless.
 *   <li><em>Parked:</em> a batch or a sync has met damage, or the state is lost altogether. The
 *       applier resumes only when {@link #replace} installs a copy.
 *   <li><em>Stopped:</em> the replica has closed, or some other failure has left the engine's
 *       contents unknown. This state is final.
 * </ul>
 *
 * <p>Thread-safe. The work runs in <em>turns</em>, which never overlap. A turn first runs the tasks
 * that need the engine to themselves, and then applies one batch. Syncs run beside the turns, so
 * that a slow disk does not delay the results of committed writes.
 */
final class Applier {
  /** The maximum number of entries per batch, which bounds the delay of their results. */
  private static final int MAX_BATCH_ENTRIES = 256;

  /** The size at which a batch ends, both of its entries and of their changes and results. */
  private static final long MAX_BATCH_BYTES = Share.BATCH.ofHeap();

  /**
   * The number of entries that may accumulate until the next {@link #tick} if no local caller is
   * waiting. This lets followers apply larger batches than the leader.
   */
  private static final int MAX_DEFERRED_ENTRIES = 128;

  private final ReplicaLog log;
  private final AppliedWaiters waiters;
  private final ChangeHistory history;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final ReplicaOptions options;
  private final ReplicaMemory memory;
  private final ReplicaListener listener;
  private final ExecutionListener executions;
  private final Consumer<Throwable> onFailure;
  private final ApplyQueue queue;
  private final SerialTask turns;
  private final SerialTask syncs;
  private final AtomicLong unsyncedBytes = new AtomicLong();
  private final StalledEntries stalled = new StalledEntries();
  private final Damage damage = new Damage();
  private final Freezes freezes = new Freezes();
  private final EntryTraces traces;
  private final SealTimes seals;
  private final BooleanSupplier leads;

  /** The tasks that need the engine to themselves. They run between two batches. */
  private final Queue<Runnable> exclusive = new ConcurrentLinkedQueue<>();

  /** Whether the current turn has a worker to itself. Set before each turn. */
  private boolean hasOwnWorker;

  /** Held while the engine is being synced or replaced. */
  private final Object engineLock = new Object();

  private volatile @Nullable KeyspaceStateMachine machine;
  private volatile long applied;
  private volatile long durable;
  private volatile long syncedAtNanos;
  private volatile boolean stopped;

  /**
   * Creates an applier that resumes at the applied index of {@code machine}.
   *
   * @param history receives the applied changes
   * @param hybridClock is advanced to the timestamps of applied entries
   * @param leads returns whether this replica is the leader
   * @param onFailure runs once if applying fails
   */
  Applier(
      KeyspaceStateMachine machine,
      ReplicaParts parts,
      AppliedWaiters waiters,
      ChangeHistory history,
      HybridLogicalClock hybridClock,
      EntryTraces traces,
      BooleanSupplier leads,
      Consumer<Throwable> onFailure) {
    this.machine = machine;
    this.log = parts.log();
    this.seals = new SealTimes(log);
    this.waiters = waiters;
    this.history = history;
    this.hybridClock = hybridClock;
    this.clock = parts.platform().clock();
    this.options = parts.options();
    this.memory = parts.memory();
    this.listener = parts.listener();
    this.executions = listener.newExecutionListener();
    this.traces = traces;
    this.leads = leads;
    this.onFailure = onFailure;
    this.applied = machine.appliedIndex();
    this.queue =
        new ApplyQueue(applied, () -> Math.min(options.queuedBytes(), memory.queuedBytes()));
    this.turns = new SerialTask(turn -> dispatch(turn, parts), this::turn);
    this.syncs = new SerialTask(parts.platform().scheduler()::execute, this::syncTurn);
    this.syncedAtNanos = clock.nanos();
  }

  /** Queues a committed entry. Earlier entries that were never queued are read from the log. */
  void committed(long index, Bytes payload, @Nullable PendingEntry local) {
    if (local != null) {
      local.committed(index);
    }
    boolean added = queue.add(index, payload, local);
    if (!added && local != null) {
      local.applied(List.of());
    }
    if (stopped) {
      failPending();
    } else if (added && (local != null || isUrgent(index))) {
      turns.run();
    }
  }

  private boolean isUrgent(long index) {
    return index - applied >= MAX_DEFERRED_ENTRIES || waiters.size() > 0;
  }

  /** Starts applying the committed entries now, because a read is waiting. */
  void applyNow() {
    turns.run();
  }

  /** Advances the commit index and starts applying entries up to it. */
  void committedTo(long index) {
    queue.advanceTo(index);
    turns.run();
  }

  /** Implements {@link Replica#replace}. */
  CompletableFuture<Void> replace(long index, Supplier<KeyspaceStateMachine> other) {
    return betweenBatches(() -> {
      if (applied < index || (applied == index && damage.cause() != null)) {
        adopt(other);
      }
    });
  }

  /** Implements {@link Replica#applyFetched}. */
  CompletableFuture<Void> applyFetched(long first, List<Bytes> commands) {
    return betweenBatches(() -> {
      KeyspaceStateMachine target = machine;
      // One at a time and past the queue, which would look for a remainder in the local log.
      for (long index = applied + 1;
          index == applied + 1 && index >= first && index - first < commands.size();
          index++) {
        if (target != null && !isStalled() && !damage.pausesApplying()) {
          Bytes command = commands.get((int) (index - first));
          apply(target, List.of(new Committed(index, command.isEmpty() ? null : command, null)));
          stalled.takeFrom(Long.MAX_VALUE);
          queue.advanceTo(applied);
        }
      }
      // The consensus waits for these entries to be durable.
      syncs.run();
    });
  }

  /** Implements {@link Replica#freezeAt}. */
  CompletableFuture<Optional<FrozenState>> freezeAt(long index, long deadlineNanos) {
    CompletableFuture<Optional<FrozenState>> state = freezes.add(index, deadlineNanos);
    if (stopped) {
      freezes.endAll();
    }
    turns.run();
    return state;
  }

  /** Implements {@link Replica#abandon}. */
  CompletableFuture<Void> abandon(KvException why, Runnable release) {
    return betweenBatches(() -> {
      loseState(why);
      release.run();
    });
  }

  /** Stops using the state until it is replaced. Only for turns, or before the first. */
  void loseState(KvException why) {
    damage.recordTotal(why);
    machine = null;
  }

  private CompletableFuture<Void> betweenBatches(Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    exclusive.add(() -> {
      synchronized (engineLock) {
        if (stopped) {
          return;
        }
        task.run();
      }
      waiters.reached(applied);
      done.complete(null);
    });
    turns.run();
    return done;
  }

  /**
   * Returns the state machine, or null while it is lost or being replaced, and after {@link #stop}.
   */
  @Nullable KeyspaceStateMachine machine() {
    return machine;
  }

  /** Returns the highest index that was reported as committed. */
  long commitIndex() {
    return queue.last();
  }

  long applied() {
    return applied;
  }

  long durable() {
    return durable;
  }

  /** Applies the entries that no caller is waiting for, and starts an engine sync if one is due. */
  void tick(long nowNanos) {
    freezes.expire(nowNanos);
    if (queue.last() > applied) {
      turns.run();
    }
    if (applied > durable && nowNanos - syncedAtNanos >= options.syncInterval().toNanos()) {
      syncs.run();
    }
  }

  /** Stops applying, and fails waiting writes as IN_DOUBT. The engine may then be closed. */
  void stop() {
    stopped = true;
    synchronized (engineLock) {
      machine = null;
    }
    history.close();
    freezes.endAll();
    failPending();
  }

  private void failPending() {
    KvException why =
        KvException.notApplied(
            ErrorCode.CLOSED, "the replica stopped before the write was applied");
    stalled.takeFrom(Long.MAX_VALUE);
    failQueued(why);
  }

  /** Fails the callers of the queued entries, which the log still has. */
  private void failQueued(KvException why) {
    for (Committed entry : queue.drain()) {
      if (entry.local() != null) {
        entry.local().inDoubt(why);
      }
    }
  }

  /**
   * Starts a turn. Replacing an engine takes time in proportion to its data, so a turn with {@link
   * #exclusive} tasks stays off the few threads that apply the entries of all shards.
   */
  private void dispatch(Runnable turn, ReplicaParts parts) {
    hasOwnWorker = !exclusive.isEmpty();
    if (hasOwnWorker) {
      parts.platform().scheduler().execute(turn);
    } else {
      parts.applyExecutor().execute(turn);
    }
  }

  private void turn() {
    if (stopped) {
      return;
    }
    try {
      while (!exclusive.isEmpty()) {
        if (!hasOwnWorker) {
          turns.run(); // the task arrived after this turn was dispatched
          return;
        }
        exclusive.remove().run();
      }
      serveFreezes();
      KeyspaceStateMachine target = machine;
      if (target != null && apply(target, next(applied + 1))) {
        turns.run();
      }
      serveFreezes();
      if (damage.pausesApplying()) {
        failQueued(damage.tryElsewhere());
      } else if (isStalled() && !leads.getAsBoolean() && damage.hasHealthyPeer()) {
        // The disk may stay full for long, and a retry gets its result from the new leader.
        KvException why =
            KvException.notApplied(
                ErrorCode.UNAVAILABLE, "the write was committed, but this node's disk is full");
        stalled.failCallers(why);
        failQueued(why);
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void serveFreezes() {
    if (freezes.first(0) <= applied) {
      KeyspaceStateMachine target = machine;
      // A batch that has failed may have left records of the expiry index behind.
      if (target != null && !isStalled() && !damage.isParked()) {
        freezes.serve(target);
      }
    }
  }

  /** Applies entries, and returns whether more entries are ready. */
  private boolean apply(KeyspaceStateMachine target, List<Committed> batch) {
    if (batch.isEmpty()) {
      return false;
    }
    long began = clock.nanos();
    List<LogEntry> entries = new ArrayList<>(batch.size());
    long bytes = 0;
    for (Committed committed : batch) {
      LogEntry entry = decode(committed);
      seals.record(entry);
      entries.add(entry);
      bytes += committed.length();
    }
    List<List<Result>> results;
    List<Span> spans = traces.begin(entries);
    boolean isWriting = false;
    try (WorkingMemory.Reservation held = memory.reserveForApplying()) {
      target.keepPrevious(history.beginWrite(StoredChange.endOf(batch.getLast().index())));
      // A committed entry must be applied, even if the wait for memory has timed out.
      results = target.execute(entries, MAX_BATCH_BYTES, held::tryGrowTo);
      isWriting = true;
      target.write();
      EntryTraces.end(spans, null);
    } catch (RuntimeException | Error e) {
      EntryTraces.end(spans, e);
      if (StalledEntries.isDiskFull(e)) {
        stall(target, batch);
        return false;
      }
      batch.forEach(Applier::inDoubt);
      if (e instanceof KvException known && isDamage(known, isWriting, target)) {
        damage.park(known);
        reopen(target);
        return false;
      }
      throw e;
    }
    if (results.size() < batch.size()) {
      List<Committed> rest = batch.subList(results.size(), batch.size());
      queue.putBack(rest);
      bytes -= rest.stream().mapToLong(Committed::length).sum();
      batch = batch.subList(0, results.size());
      entries = entries.subList(0, results.size());
    }
    written(target, bytes);
    for (int i = 0; i < batch.size(); i++) {
      PendingEntry local = batch.get(i).local();
      if (local != null) {
        local.applied(results.get(i));
      }
    }
    waiters.reached(applied);
    long lag = queue.last() - applied;
    executions.executed(entries, results);
    listener.applied(batch.size(), lag, clock.nanos() - began);
    return lag > 0;
  }

  /**
   * Returns whether a failure concerns only the engine's data. An I/O error does if it hits a read
   * and the engine can still sync: that is a bad sector or a truncated file, not a failed device.
   */
  private static boolean isDamage(
      KvException failure, boolean isWriting, KeyspaceStateMachine target) {
    if (failure.code() != ErrorCode.IO_ERROR || isWriting) {
      return failure.code() == ErrorCode.DAMAGED;
    }

    try {
      target.sync();
      return true;
    } catch (KvException e) {
      return e.code() == ErrorCode.DAMAGED || e.code() == ErrorCode.NO_SPACE;
    }
  }

  private void written(KeyspaceStateMachine target, long bytes) {
    hybridClock.observe(target.appliedTimestamp());
    applied = target.appliedIndex();
    history.add(target.takeChanges(), StoredChange.endOf(applied));
    if (unsyncedBytes.addAndGet(bytes) >= options.syncBytes()) {
      syncs.run();
    }
  }

  /**
   * Keeps a batch that failed on a full disk for a retry, because entries must never be skipped.
   */
  private void stall(KeyspaceStateMachine failedMachine, List<Committed> batch) {
    if (reopen(failedMachine)) {
      stalled.stall(batch, clock.nanos());
    } else {
      batch.forEach(Applier::inDoubt);
    }
  }

  /**
   * Replaces a state machine that failed, and so may have applied part of a batch in memory, with
   * one on the same engine. Returns false if the applier has stopped or has lost its state.
   */
  private boolean reopen(KeyspaceStateMachine failedMachine) {
    synchronized (engineLock) {
      if (stopped) {
        return false;
      }
      KeyspaceStateMachine fresh = open(failedMachine::reopened);
      if (fresh == null) {
        return false;
      }
      if (fresh.appliedIndex() > applied) {
        history.add(failedMachine.takeChanges(), StoredChange.endOf(fresh.appliedIndex()));
      }
      applied = fresh.appliedIndex();
      machine = fresh;
    }
    return true;
  }

  /** Opens a state machine, or returns null and gives up the state if it is unreadable. */
  private @Nullable KeyspaceStateMachine open(Supplier<KeyspaceStateMachine> opener) {
    try {
      return opener.get();
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e) || e.outcome() != Outcome.NOT_APPLIED) {
        throw e;
      }
      loseState(e);
      return null;
    }
  }

  SealTimes seals() {
    return seals;
  }

  Damage damage() {
    return damage;
  }

  /** Returns whether committed entries are waiting for disk space. */
  boolean isStalled() {
    return !stalled.isEmpty();
  }

  private List<Committed> next(long from) {
    // A replica that is being rebuilt moves only to the index of the copy, if that is asked for.
    if (damage.isParked() || (damage.pausesApplying() && freezes.first(from) == Long.MAX_VALUE)) {
      return List.of();
    }
    if (isStalled()) {
      List<Committed> again = stalled.isDue(clock.nanos()) ? stalled.takeFrom(from) : List.of();
      if (isStalled() || !again.isEmpty()) {
        return again;
      }
    }
    List<Committed> batch = new ArrayList<>();
    List<Committed> skipped = new ArrayList<>();
    long last = Math.min(queue.last(), freezes.first(from));
    long bytes = 0;
    for (long index = from;
        index <= last && batch.size() < MAX_BATCH_ENTRIES && bytes < MAX_BATCH_BYTES;
        index++) {
      Committed entry = queue.take(index, skipped);
      if (entry == null || entry.payload() == null) {
        entry = new Committed(index, log.read(index), entry == null ? null : entry.local());
      }
      batch.add(entry);
      bytes += entry.length();
    }
    for (Committed entry : skipped) {
      if (entry.local() != null) {
        entry.local().applied(List.of());
      }
    }
    return batch;
  }

  private static LogEntry decode(Committed entry) {
    Bytes payload = entry.payload();
    PendingEntry local = entry.local();
    if (payload == null) {
      return new LogEntry(entry.index(), 0, List.of());
    }
    return local == null
        ? EntryCodec.decode(entry.index(), payload)
        : new LogEntry(entry.index(), EntryCodec.timestamp(payload), local.submissions(), payload);
  }

  private static void inDoubt(Committed entry) {
    if (entry.local() != null) {
      entry
          .local()
          .inDoubt(
              KvException.notApplied(
                  ErrorCode.UNAVAILABLE,
                  "the write was committed, but this replica failed to apply it"));
    }
  }

  private void adopt(Supplier<KeyspaceStateMachine> other) {
    machine = null;
    KeyspaceStateMachine fresh = open(other);
    if (fresh == null) {
      return;
    }
    hybridClock.observe(fresh.appliedTimestamp());
    applied = fresh.appliedIndex();
    history.restart(StoredChange.endOf(applied));
    queue.advanceTo(applied);
    durable = fresh.sync();
    log.appliedDurably(durable);
    machine = fresh;
    damage.clear();
  }

  private void syncTurn() {
    try {
      synchronized (engineLock) {
        KeyspaceStateMachine target = machine;
        if (target == null || applied == durable) {
          return;
        }
        unsyncedBytes.set(0);
        long began = clock.nanos();
        long index = target.sync();
        long ended = clock.nanos();
        durable = index;
        syncedAtNanos = ended;
        log.appliedDurably(index);
        listener.synced(index, ended - began);
      }
    } catch (RuntimeException | Error e) {
      if (StalledEntries.isDiskFull(e)) {
        syncedAtNanos = clock.nanos();
      } else if (e instanceof KvException known && known.code() == ErrorCode.DAMAGED) {
        // RocksDB refuses to flush after a compaction has met a bad block.
        syncedAtNanos = clock.nanos();
        damage.park(known);
      } else {
        fail(e);
      }
    }
  }

  private void fail(Throwable error) {
    if (!stopped) {
      stop();
      onFailure.accept(error);
    }
  }
}
