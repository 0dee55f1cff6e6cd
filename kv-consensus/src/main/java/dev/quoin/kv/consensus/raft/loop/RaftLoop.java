package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.runtime.Clock;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop shared by many Raft groups. It has no thread: a driver calls {@link #runTurn}
 * repeatedly, from one thread at a time, and all work of the groups happens within those calls.
 *
 * <p>A turn releases the messages that waited for the last sync, runs due timers and a bounded
 * number of tasks, starts a sync if needed (see {@link SyncGate}), and flushes the outbox. Turns do
 * not wait for syncs, so heartbeats continue while the disk is busy. The only exception is a node
 * that elects itself ({@link SoleVoterStore}).
 *
 * <p>A failed sync or a task that throws halts the loop, because the state on disk or in memory is
 * then unknown. A halted loop runs no tasks and sends no messages.
 */
public final class RaftLoop implements Executor {
  /** The maximum number of tasks per turn, so that timers, syncs and messages are not starved. */
  private static final int MAX_TASKS = 1_024;

  /** The heartbeat period, in Raft time. Periodic timers are aligned to it; see {@link Timers}. */
  static final long BEAT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final System.Logger LOG = System.getLogger(RaftLoop.class.getName());

  private final Clock clock;
  private final RaftClock raftClock;
  private final LoopListener listener;
  private final CommitNotices outbox;
  private final SyncGate gate;
  private final Timers timers;

  /** Tasks submitted by other threads. */
  private final Queue<Runnable> externalTasks = new ConcurrentLinkedQueue<>();

  /** Tasks submitted by the loop thread. */
  private final Queue<Runnable> localTasks = new ArrayDeque<>();

  private final AtomicReference<@Nullable Throwable> haltedBy = new AtomicReference<>();
  private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
  private volatile int beatStride = 1;
  private volatile @Nullable Thread loopThread;
  private volatile long turnBeganNanos;
  private volatile Runnable waker = () -> {};
  private volatile Consumer<CompletableFuture<?>> waiter = CompletableFuture::join;

  /**
   * Creates an idle loop.
   *
   * @param clock the source of real time
   * @param timeScale how many times faster Raft time runs; 10 turns MicroRaft's one-second
   *     heartbeat period into 100 ms
   * @param barrier the log that the groups' stores write to
   * @param syncExecutor runs syncs outside of turns, one at a time
   */
  public RaftLoop(
      Clock clock,
      int timeScale,
      Barrier barrier,
      Executor syncExecutor,
      Outbox outbox,
      LoopListener listener) {
    this.clock = clock;
    this.raftClock = new RaftClock(clock, timeScale);

    this.listener = listener;

    this.timers = new Timers(clock.nanos(), raftClock.realNanos(BEAT_NANOS));
    this.outbox = new CommitNotices(outbox, timers, clock);
    this.gate = new SyncGate(barrier, syncExecutor, this, this.outbox);
  }

  /** Runs a task in this or a later turn. Thread-safe; each thread's tasks run in order. */
  @Override
  public void execute(Runnable task) {
    if (inLoop()) {
      localTasks.add(task);
    } else if (haltedBy.get() == null) {
      externalTasks.add(task);
      wake();
    }
  }

  /**
   * Runs a task once after a delay in Raft time. Thread-safe.
   *
   * @param aligned whether the time may be shifted slightly to coincide with other timers
   */
  void schedule(Runnable task, long raftNanos, boolean aligned) {
    if (!inLoop()) {
      execute(() -> schedule(task, raftNanos, aligned));
    } else if (aligned) {
      timers.scheduleAligned(task, clock.nanos(), raftClock.realNanos(raftNanos));
    } else {
      timers.schedule(task, clock.nanos(), raftClock.realNanos(raftNanos));
    }
  }

  /**
   * Runs one turn and returns whether it did any work. Never throws, and blocks only for {@link
   * #syncNow} and for writes to the log. Must be called by one thread at a time.
   */
  public boolean runTurn() {
    if (haltedBy.get() != null) {
      return false;
    }
    long now = clock.nanos();
    turnBeganNanos = now;
    loopThread = Thread.currentThread();
    try {
      boolean worked = gate.release();
      worked |= timers.runDue(now);
      worked |= runTasks();
      worked |= gate.endTurn();
      gate.sendKeepAlives(clock.nanos());
      if (haltedBy.get() == null) {
        outbox.flush();
      }
      return worked;
    } catch (RuntimeException | Error e) {
      halt(e);
      return false;
    } finally {
      loopThread = null;
    }
  }

  /**
   * Sets whether the node is idle. Its groups then skip beats. Their timeouts stay the same, so a
   * failed leader is detected just as soon. Thread-safe.
   */
  public void setIdle(boolean isIdle) {
    beatStride = isIdle ? Consensus.IDLE_HEARTBEATS : 1;
  }

  /** Returns the current number of heartbeat periods between two beats. */
  int beatStride() {
    return beatStride;
  }

  /** Runs a task at the next beat, together with those of all other groups. Call it on the loop. */
  void atNextBeat(Runnable task, int stride) {
    timers.scheduleAtNextPoint(task, clock.nanos(), stride);
  }

  private boolean runTasks() {
    int ran = 0;
    for (Runnable task = next(); task != null; task = ran < MAX_TASKS ? next() : null) {
      task.run();
      ran++;
    }
    return ran > 0;
  }

  private @Nullable Runnable next() {
    Runnable local = localTasks.poll();
    return local != null ? local : externalTasks.poll();
  }

  /**
   * Returns the nanoseconds until the loop has work, assuming that no task arrives: 0 if it has
   * work now, or Long.MAX_VALUE if nothing is scheduled. Must be called by the thread that runs
   * turns.
   */
  public long nanosUntilWork() {
    if (haltedBy.get() != null) {
      return Long.MAX_VALUE;
    }
    if (!externalTasks.isEmpty() || !localTasks.isEmpty() || gate.isWaiting() || gate.isDone()) {
      return 0;
    }
    return timers.nanosUntilNext(clock.nanos());
  }

  /** Returns whether a task from another thread is queued. Thread-safe. */
  boolean hasExternalTasks() {
    return !externalTasks.isEmpty();
  }

  /** Sets the callback that wakes the driver when work arrives. It may run on any thread. */
  public void onWork(Runnable task) {
    waker = task;
  }

  /**
   * Halts the loop permanently and notifies the listener once. Thread-safe. A message that is
   * already being sent may still go out.
   */
  public void halt(Throwable cause) {
    if (haltedBy.compareAndSet(null, cause)) {
      // Logging comes last, because the cause may be a lack of memory.
      try {
        halted.complete(cause);
      } finally {
        listener.halted(cause);
      }
      externalTasks.clear();
      LOG.log(System.Logger.Level.DEBUG, "the Raft loop halted after a failure", cause);
    }
  }

  /**
   * Halts the loop because MicroRaft has terminated a group's node. MicroRaft only logs the cause,
   * so this method looks for the usual one, a failed write.
   */
  void haltAfterFailureOf(Object group) {
    try {
      gate.checkWrites();
      halt(
          KvException.notApplied(
              ErrorCode.INTERNAL,
              "group "
                  + group
                  + ": the Raft node failed; the preceding log message has the cause"));
    } catch (RuntimeException e) {
      halt(e);
    }
  }

  /** Returns the failure that halted the loop, or null if it is running. */
  public @Nullable Throwable haltedBy() {
    return haltedBy.get();
  }

  /**
   * Blocks until the future completes or the loop halts, since a halted loop completes no futures.
   * Must not be called from the loop.
   */
  public void await(CompletableFuture<?> future) {
    waiter.accept(CompletableFuture.anyOf(future, halted).handle((done, failure) -> done));
  }

  /**
   * Sets how {@link #await} blocks, for drivers whose waiting thread must run the turns itself. The
   * function must return once the future is done.
   */
  public void onAwait(Consumer<CompletableFuture<?>> awaiter) {
    waiter = awaiter;
  }

  /** Sends a message, after all earlier writes are durable if {@code afterSync} is set. */
  void send(RaftEndpoint target, RaftMessage message, boolean afterSync) {
    if (afterSync) {
      gate.hold(target, message);
    } else {
      outbox.send(target, message);
    }
  }

  /**
   * Runs a task once all earlier writes to the log are durable, sharing a sync with other waiters.
   * The task never runs if the loop halts. Must be called on the loop.
   */
  public void whenDurable(Runnable task) {
    gate.whenDurable(task);
  }

  /**
   * Runs a task just before the next sync. Use it to batch log writes, which would not become
   * durable any sooner if made earlier. Thread-safe.
   */
  public void beforeSync(Runnable task) {
    execute(() -> gate.beforeSync(task));
  }

  /** Sends queued heartbeats in this turn, instead of delaying them like commit notices. */
  void releaseHeartbeats() {
    outbox.release();
  }

  /** Call it on the loop before a leader publishes a commit. See {@link #hurryCommitNotices}. */
  void expectCommitNotices() {
    outbox.expect();
  }

  /** Sends the delayed commit notices soon, because a read on a follower may be waiting for one. */
  public void hurryCommitNotices() {
    if (outbox.hasDelayed()) {
      execute(outbox::release);
    }
  }

  /** Marks a node's current log entries as flushed once they are durable. */
  void flush(NodeState node) {
    gate.flush(node);
  }

  /**
   * Blocks the current turn until all earlier writes are durable. On failure, halts the loop and
   * rethrows, because the caller must not continue either.
   */
  void syncNow() {
    try {
      gate.syncNow();
    } catch (RuntimeException | Error e) {
      halt(e);
      throw e;
    }
  }

  /** Returns whether the disk has space for {@code bytes} of new entries. Thread-safe. */
  boolean hasRoom(long bytes) {
    return gate.hasRoom(bytes);
  }

  /** Returns whether everything written so far is known to be durable. */
  boolean isDurable() {
    return gate.isDurable();
  }

  boolean isReachable(RaftEndpoint target) {
    return outbox.isReachable(target);
  }

  void wake() {
    waker.run();
  }

  boolean inLoop() {
    return Thread.currentThread() == loopThread;
  }

  Clock clock() {
    return clock;
  }

  RaftClock raftClock() {
    return raftClock;
  }

  /**
   * Returns how long the running sync of the log, or else the running turn, has taken. A turn waits
   * if the disk blocks writes. Thread-safe.
   */
  public long waitedNanos() {
    return Math.max(gate.syncNanos(), loopThread == null ? 0 : clock.nanos() - turnBeganNanos);
  }
}
