package dev.quoin.kv.testkit.simulation.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A thread of an application or a node in a simulation. The thread and the simulation take turns
 * and never run concurrently, so each seed yields one interleaving.
 */
final class SimulatedThread {
  private static final ThreadLocal<@Nullable SimulatedThread> CURRENT = new ThreadLocal<>();

  /** Unwinds a thread whose simulation has ended. */
  private static final class Aborted extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final Executor executor;
  private final Semaphore go = new Semaphore(0);
  private final Semaphore yielded = new Semaphore(0);
  private final Thread thread;
  private volatile boolean over;
  private boolean ended;
  private @Nullable Throwable failure;

  /** Creates a thread that runs, and resumes after each wait, in a task of {@code executor}. */
  SimulatedThread(Executor executor, String name, Runnable body) {
    this.executor = executor;
    this.thread = new Thread(() -> run(body), name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns the calling simulated thread, or null if the caller is not one. */
  static @Nullable SimulatedThread current() {
    return CURRENT.get();
  }

  private void run(Runnable body) {
    CURRENT.set(this);
    go.acquireUninterruptibly();
    try {
      if (!over) {
        body.run();
      }
    } catch (Aborted e) {
      // The simulation has ended.
    } catch (RuntimeException | Error e) {
      failure = e;
    } finally {
      ended = true;
      yielded.release();
    }
  }

  /** Runs this thread until it waits or ends. Called by the simulation. */
  void resume() {
    if (!ended) {
      go.release();
      yielded.acquireUninterruptibly();
    }
  }

  /** Yields to the simulation until {@code done} completes. Called by this thread. */
  void await(CompletableFuture<?> done) {
    if (!tryAwait(done)) {
      throw new Aborted();
    }
  }

  /** Like {@link #await}, but returns false instead of unwinding a thread that must end. */
  boolean tryAwait(CompletableFuture<?> done) {
    if (!over) {
      var _ = done.whenComplete((value, error) -> executor.execute(this::resume));
      yielded.release();
      go.acquireUninterruptibly();
    }
    return !over;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Returns the exception that ended this thread, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Aborts this thread at the point where it is waiting. */
  void end() {
    over = true;
    resume();
  }
}
