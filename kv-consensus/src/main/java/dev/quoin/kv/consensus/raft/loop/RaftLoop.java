package dev.quoin.kv.consensus.raft.loop;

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
 * An event loop that many Raft groups share. It is passive: somebody calls {@link #runTurn} again
 * and again, one thread at a time, and everything of its groups happens within these calls.
 *
 * <p>A turn: what the last sync has made durable is let go; timers that are due; tasks, up to a
 * number, so that timers are never far; a sync is begun for what the turn wrote and promises (see
 * {@link SyncGate}); what leaves, leaves. Neither a sync nor a task waits for anything, so that
 * heartbeats go out while the device works; only a node that elects itself waits for the device
 * ({@link SoleVoterStore}).
 *
 * <p>A sync that fails, and a task that throws, halt the loop: what is on the disk, or what the
 * task left half done, is unknown. Nothing leaves a halted loop, and nothing runs on it.
 */
public final class RaftLoop implements Executor {
  /** How many tasks run before timers, syncs and messages have their turn. */
  private static final int MAX_TASKS = 1_024;

  /** A quarter of the heartbeat period; see {@link Timers}. */
  private static final Duration GRID = Duration.ofMillis(250);

  private static final System.Logger LOG = System.getLogger(RaftLoop.class.getName());

  private final Clock clock;
  private final RaftClock raftClock;
  private final LoopListener listener;
  private final CommitNotices outbox;
  private final SyncGate gate;
  private final Timers timers;

  /** Tasks of other threads. */
  private final Queue<Runnable> arrived = new ConcurrentLinkedQueue<>();

  /** Tasks of the loop's own. */
  private final Queue<Runnable> own = new ArrayDeque<>();

  private final AtomicReference<@Nullable Throwable> haltedBy = new AtomicReference<>();
  private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
  private volatile @Nullable Thread turning;
  private volatile Runnable waker = () -> {};
  private volatile Consumer<CompletableFuture<?>> waiter = CompletableFuture::join;

  /**
   * Makes a loop that has nothing to do yet.
   *
   * @param clock the real time
   * @param timeScale how many times as fast Raft's time passes; 10 makes of MicroRaft's whole
   *     seconds heartbeats every 100 ms
   * @param barrier the log that the stores of its groups write to
   * @param syncLane runs a sync off the loop's thread; gets one at a time
   * @param outbox where messages leave
   * @param listener is told of the end
   */
  public RaftLoop(
      Clock clock,
      int timeScale,
      Barrier barrier,
      Executor syncLane,
      Outbox outbox,
      LoopListener listener) {
    this.clock = clock;
    this.raftClock = new RaftClock(clock, timeScale);

    this.listener = listener;

    this.timers = new Timers(clock.nanos(), raftClock.realNanos(GRID.toNanos()));
    this.outbox = new CommitNotices(outbox, timers, clock);
    this.gate = new SyncGate(barrier, syncLane, this, this.outbox);
  }

  /** Runs a task in this turn or a later one; those of one thread keep their order. Any thread. */
  @Override
  public void execute(Runnable task) {
    if (isTurning()) {
      own.add(task);
    } else if (haltedBy.get() == null) {
      arrived.add(task);
      wake();
    }
  }

  /**
   * Runs a task once, after a delay of Raft's time. Any thread.
   *
   * @param aligned whether it may be moved a little, to where others are
   */
  void schedule(Runnable task, long raftNanos, boolean aligned) {
    if (!isTurning()) {
      execute(() -> schedule(task, raftNanos, aligned));
    } else if (aligned) {
      timers.scheduleAligned(task, clock.nanos(), raftClock.realNanos(raftNanos));
    } else {
      timers.schedule(task, clock.nanos(), raftClock.realNanos(raftNanos));
    }
  }

  /**
   * Does what there is to do, and returns whether there was anything. For one thread at a time;
   * never blocks, never throws.
   */
  public boolean runTurn() {
    if (haltedBy.get() != null) {
      return false;
    }
    turning = Thread.currentThread();
    try {
      boolean worked = gate.release();
      worked |= timers.runDue(clock.nanos());
      worked |= runTasks();
      worked |= gate.endTurn();
      gate.showPresence(clock.nanos());
      if (haltedBy.get() == null) {
        outbox.flush();
      }
      return worked;
    } catch (RuntimeException | Error e) {
      halt(e);
      return false;
    } finally {
      turning = null;
    }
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
    Runnable mine = own.poll();
    return mine != null ? mine : arrived.poll();
  }

  /**
   * Returns in how many nanoseconds the next turn will have something to do if nothing arrives
   * meanwhile: 0 if it has already, Long.MAX_VALUE if never. For the thread that runs turns.
   */
  public long nanosUntilWork() {
    if (haltedBy.get() != null) {
      return Long.MAX_VALUE;
    }
    if (!arrived.isEmpty() || !own.isEmpty() || gate.isWaiting() || gate.isDone()) {
      return 0;
    }
    return timers.nanosUntilNext(clock.nanos());
  }

  /** Returns whether a task of another thread waits. Any thread. */
  boolean hasArrived() {
    return !arrived.isEmpty();
  }

  /** Sets what is run, on any thread, when there is something to do again. */
  public void onWork(Runnable task) {
    waker = task;
  }

  /**
   * Halts the loop for good, from any thread, and tells the listener, once. A message that is being
   * sent at this moment may still leave.
   */
  public void halt(Throwable why) {
    if (haltedBy.compareAndSet(null, why)) {
      LOG.log(System.Logger.Level.ERROR, "a Raft loop is halted", why);
      arrived.clear();
      halted.complete(why);
      listener.halted(why);
    }
  }

  /** Returns what has halted the loop, or null while it runs. */
  public @Nullable Throwable haltedBy() {
    return haltedBy.get();
  }

  /**
   * Waits for what the loop is to complete, or for its end, after which it completes nothing. Not
   * for the loop's own thread.
   */
  public void await(CompletableFuture<?> future) {
    waiter.accept(CompletableFuture.anyOf(future, halted).handle((done, failure) -> done));
  }

  /**
   * Sets how {@link #await} waits, where nobody else runs turns meanwhile: it has to return when
   * the future is done.
   */
  public void onAwait(Consumer<CompletableFuture<?>> how) {
    waiter = how;
  }

  /** Lets a message leave: at once, or when all that was written before it is durable. */
  void send(RaftEndpoint target, RaftMessage message, boolean promises) {
    if (promises) {
      gate.hold(target, message);
    } else {
      outbox.send(target, message);
    }
  }

  /**
   * Runs a task, in a later turn, once everything written to the log so far is durable, by a sync
   * that it shares with whatever else waits. For tasks of the loop. Never, if the loop is halted.
   */
  public void whenDurable(Runnable task) {
    gate.whenDurable(task);
  }

  /**
   * Runs a task just before the next sync. Writing to the log any earlier would make nothing
   * durable sooner, and take more writes. Any thread.
   */
  public void beforeSync(Runnable task) {
    execute(() -> gate.beforeSync(task));
  }

  /** Lets the heartbeats that were just sent leave in this turn: they look like commit notices. */
  void releaseHeartbeats() {
    outbox.release();
  }

  /** Counts what a node has in its log as flushed, once it is durable. */
  void flush(NodeState node) {
    gate.flush(node);
  }

  /**
   * Makes everything written so far durable before it returns, in a turn that has to wait for it.
   * If that fails the loop is halted, and the failure thrown, as the caller must not go on either.
   */
  void syncNow() {
    try {
      gate.syncNow();
    } catch (RuntimeException | Error e) {
      halt(e);
      throw e;
    }
  }

  /** Returns whether there is room on the disk for entries of so many bytes. Any thread. */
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

  boolean isTurning() {
    return Thread.currentThread() == turning;
  }

  Clock clock() {
    return clock;
  }

  RaftClock raftClock() {
    return raftClock;
  }

  LoopListener listener() {
    return listener;
  }
}
