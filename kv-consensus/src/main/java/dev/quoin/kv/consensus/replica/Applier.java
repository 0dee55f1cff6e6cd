package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.ApplyQueue.Committed;
import dev.quoin.kv.core.command.Result;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.core.state.LogEntry;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.trace.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What carries committed entries into the engine, apart from the consensus loop: in turns on a
 * scheduler, each of as many entries as make a good batch. The engine's writes are not synced one
 * by one, as the log has them: now and then everything applied is synced and the log told.
 *
 * <p>Any failure ends it for good, as what the engine holds is then not known. Thread-safe.
 */
final class Applier {
  /** What one turn applies at most, so that results are not held back for long. */
  private static final int TURN_ENTRIES = 256;

  private static final long TURN_BYTES = 4L << 20;

  /**
   * How many entries that nobody here waits for may be left to the next {@link #tick}: a follower
   * applies many at once, where the leader has to answer for each.
   */
  private static final int UNHURRIED_ENTRIES = 128;

  private record Replacement(
      long index, Supplier<KeyspaceStateMachine> other, CompletableFuture<Void> done) {}

  private final ReplicaLog log;
  private final AppliedWaiters waiters;
  private final ChangeHistory history;
  private final HybridLogicalClock stamps;
  private final Clock clock;
  private final ReplicaOptions options;
  private final ReplicaListener listener;
  private final Consumer<Throwable> onFailure;
  private final ApplyQueue queue;
  private final SerialTask turns;
  private final SerialTask syncs;
  private final AtomicReference<@Nullable Replacement> replacement = new AtomicReference<>();
  private final AtomicLong unsyncedBytes = new AtomicLong();
  private final StalledEntries held = new StalledEntries();
  private final EntryTraces traces;

  /** Held while the engine is synced or replaced. */
  private final Object engineLock = new Object();

  private volatile @Nullable KeyspaceStateMachine machine;
  private volatile long applied;
  private volatile long durable;
  private volatile long syncedAtNanos;
  private volatile boolean stopped;

  /**
   * Makes what goes on where {@code machine} was left.
   *
   * @param history is told what is changed
   * @param stamps learns the time of what is applied
   * @param applying runs turns of applying, never in line
   * @param scheduler runs what waits for the device
   * @param traces records the entries that are part of one
   * @param onFailure runs once, if applying fails
   */
  Applier(
      KeyspaceStateMachine machine,
      ReplicaLog log,
      AppliedWaiters waiters,
      ChangeHistory history,
      HybridLogicalClock stamps,
      Executor applying,
      Scheduler scheduler,
      Clock clock,
      ReplicaOptions options,
      ReplicaListener listener,
      EntryTraces traces,
      Consumer<Throwable> onFailure) {
    this.machine = machine;
    this.log = log;
    this.waiters = waiters;
    this.history = history;
    this.stamps = stamps;
    this.clock = clock;
    this.options = options;
    this.listener = listener;
    this.traces = traces;
    this.onFailure = onFailure;
    this.applied = machine.appliedIndex();
    this.queue = new ApplyQueue(applied, options.queuedBytes());
    this.turns = new SerialTask(applying, this::turn);
    this.syncs = new SerialTask(scheduler::execute, this::syncTurn);
    this.syncedAtNanos = clock.nanos();
  }

  /** Queues a committed entry; the ones before it that were not queued are read from the log. */
  void committed(long index, Bytes payload, @Nullable PendingEntry local) {
    if (local != null) {
      local.committed(index);
    }
    boolean added = queue.add(index, payload, local);
    if (!added && local != null) {
      local.applied(List.of());
    }
    if (stopped) {
      abandon();
    } else if (added && (local != null || isUrgent(index))) {
      turns.run();
    }
  }

  private boolean isUrgent(long index) {
    return index - applied >= UNHURRIED_ENTRIES || waiters.size() > 0;
  }

  /** Applies what is committed now, as somebody waits for it. */
  void hurry() {
    turns.run();
  }

  /** Lets the log be applied up to {@code index}. */
  void committedTo(long index) {
    queue.reaches(index);
    turns.run();
  }

  /**
   * Puts another state in the place of this one, on the thread that applies, between two batches,
   * unless this one has reached it meanwhile.
   *
   * @param index the last entry that the other one holds
   * @param other closes the engine and opens the other one
   * @return is completed when everything up to {@code index} is applied; never after {@link #stop}
   */
  CompletableFuture<Void> replace(long index, Supplier<KeyspaceStateMachine> other) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    replacement.set(new Replacement(index, other, done));
    turns.run();
    return done;
  }

  /** Returns the state, or null while it is replaced. */
  @Nullable KeyspaceStateMachine machine() {
    return machine;
  }

  /** Returns the last entry that was handed over or passed by. */
  long handed() {
    return queue.last();
  }

  long applied() {
    return applied;
  }

  long durable() {
    return durable;
  }

  /** Applies what nobody waits for, and has the engine synced if it is time. */
  void tick(long nowNanos) {
    if (queue.last() > applied) {
      turns.run();
    }
    if (applied > durable && nowNanos - syncedAtNanos >= options.syncInterval().toNanos()) {
      syncs.run();
    }
  }

  /** Applies nothing more; those who wait for entries are in doubt. The engine may be closed. */
  void stop() {
    stopped = true;
    synchronized (engineLock) {
      machine = null;
    }
    history.close();
    abandon();
  }

  private void abandon() {
    KvException why =
        KvException.notApplied(ErrorCode.CLOSED, "the replica ended before the write was applied");
    held.takeFrom(Long.MAX_VALUE);
    for (Committed entry : queue.drain()) {
      if (entry.local() != null) {
        entry.local().inDoubt(why);
      }
    }
  }

  private void turn() {
    if (stopped) {
      return;
    }
    try {
      Replacement next = replacement.getAndSet(null);
      if (next != null) {
        replaceNow(next);
      }
      KeyspaceStateMachine target = machine;
      if (target != null && apply(target)) {
        turns.run();
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Applies the next batch; returns whether there is more. */
  private boolean apply(KeyspaceStateMachine target) {
    List<Committed> batch = next(applied + 1);
    if (batch.isEmpty()) {
      return false;
    }
    long began = clock.nanos();
    List<LogEntry> entries = new ArrayList<>(batch.size());
    long bytes = 0;
    for (Committed committed : batch) {
      Bytes payload = committed.payload();
      entries.add(
          payload == null
              ? new LogEntry(committed.index(), 0, List.of())
              : EntryCodec.decode(committed.index(), payload));
      bytes += committed.length();
    }
    List<List<Result>> results;
    List<Span> spans = traces.begin(entries);
    try {
      target.keepPrevious(history.keepsPrevious());
      results = target.apply(entries);
      EntryTraces.end(spans, null);
    } catch (RuntimeException | Error e) {
      EntryTraces.end(spans, e);
      if (StalledEntries.isFull(e)) {
        hold(target, batch);
        return false;
      }
      batch.forEach(Applier::inDoubt);
      throw e;
    }
    stamps.observe(target.appliedTimestamp());
    applied = target.appliedIndex();
    history.add(target.changes(), StoredChange.endOf(applied));
    for (int i = 0; i < batch.size(); i++) {
      PendingEntry local = batch.get(i).local();
      if (local != null) {
        local.applied(results.get(i));
      }
    }
    waiters.reached(applied);
    long lag = queue.last() - applied;
    listener.applied(batch.size(), lag, clock.nanos() - began);
    if (unsyncedBytes.addAndGet(bytes) >= options.syncBytes()) {
      syncs.run();
    }
    return lag > 0;
  }

  /**
   * Keeps what the engine has no room for, until it has: entries are never passed over. The state
   * machine counts them as done in part, and gives way to one that knows only what was written.
   */
  private void hold(KeyspaceStateMachine refused, List<Committed> batch) {
    synchronized (engineLock) {
      if (stopped) {
        batch.forEach(Applier::inDoubt);
        return;
      }
      KeyspaceStateMachine fresh = refused.reopened();
      if (fresh.appliedIndex() > applied) {
        history.add(refused.changes(), StoredChange.endOf(fresh.appliedIndex()));
      }
      applied = fresh.appliedIndex();
      machine = fresh;
    }
    held.hold(batch, clock.nanos());
  }

  /** Returns whether committed entries wait for room on the disk. */
  boolean isHeld() {
    return !held.isEmpty();
  }

  private List<Committed> next(long from) {
    if (isHeld()) {
      List<Committed> again = held.isDue(clock.nanos()) ? held.takeFrom(from) : List.of();
      if (isHeld() || !again.isEmpty()) {
        return again;
      }
    }
    List<Committed> batch = new ArrayList<>();
    List<Committed> skipped = new ArrayList<>();
    long last = queue.last();
    long bytes = 0;
    for (long index = from;
        index <= last && batch.size() < TURN_ENTRIES && bytes < TURN_BYTES;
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

  private static void inDoubt(Committed entry) {
    if (entry.local() != null) {
      entry
          .local()
          .inDoubt(
              KvException.notApplied(
                  ErrorCode.UNAVAILABLE, "the write is replicated but could not be applied here"));
    }
  }

  private void replaceNow(Replacement next) {
    synchronized (engineLock) {
      if (stopped) {
        return;
      }
      if (applied < next.index()) {
        adopt(next.other());
      }
    }
    waiters.reached(applied);
    next.done().complete(null);
  }

  private void adopt(Supplier<KeyspaceStateMachine> other) {
    machine = null;
    KeyspaceStateMachine fresh = other.get();
    stamps.observe(fresh.appliedTimestamp());
    applied = fresh.appliedIndex();
    history.restart(StoredChange.endOf(applied));
    queue.reaches(applied);
    durable = fresh.sync();
    log.appliedDurably(durable);
    machine = fresh;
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
      if (StalledEntries.isFull(e)) {
        syncedAtNanos = clock.nanos();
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
