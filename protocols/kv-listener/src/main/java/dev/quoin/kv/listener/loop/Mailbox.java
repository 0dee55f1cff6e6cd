package dev.quoin.kv.listener.loop;

import dev.quoin.kv.internal.concurrent.Burst;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A queue of tasks that other threads post to an event loop. Tasks run on the loop in posting
 * order. A burst of tasks wakes the loop once and causes one flush.
 *
 * <p>The tasks form an intrusive linked list, newest first, so posting neither allocates nor locks.
 * {@link #deliverAll} reverses the list.
 */
public final class Mailbox implements Runnable {
  /** A task to run on the event loop. An instance may be posted only once. */
  public abstract static class Task {
    private @Nullable Task older;

    /** Runs the task on the event loop. Must not throw. */
    protected abstract void deliver();
  }

  private static final Logger LOG = System.getLogger(Mailbox.class.getName());

  private final AtomicReference<@Nullable Task> newest = new AtomicReference<>();

  /** Whether the loop has been asked to call {@link #run}, and has not started to. */
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  private final Runnable wakeUp = this::wake;
  private final Executor loop;
  private final Runnable afterBatch;

  /** Creates a mailbox that runs {@code afterBatch} on the loop after each batch of tasks. */
  public Mailbox(Executor loop, Runnable afterBatch) {
    this.loop = loop;
    this.afterBatch = afterBatch;
  }

  /**
   * Queues a task. May be called from any thread.
   *
   * @return false if the event loop has shut down; this task and tasks posted concurrently may then
   *     never run
   */
  public boolean post(Task task) {
    add(task);
    return wake();
  }

  /**
   * Queues a task that may be lost if the event loop has shut down. Within a {@link Burst}, the
   * loop is woken only at its end.
   */
  public void postInBurst(Task task) {
    add(task);
    Burst.atEnd(wakeUp);
  }

  private void add(Task task) {
    do {
      task.older = newest.get();
    } while (!newest.compareAndSet(task.older, task));
  }

  private boolean wake() {
    if (isScheduled.get() || !isScheduled.compareAndSet(false, true)) {
      return true;
    }
    boolean isAccepted = false;
    try {
      loop.execute(this);
      isAccepted = true;
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "cannot wake an event loop that has shut down", e);
    } finally {
      if (!isAccepted) {
        isScheduled.set(false);
      }
    }
    return isAccepted;
  }

  /** Runs the queued tasks and then the after-batch callback. Called by the event loop. */
  @Override
  public void run() {
    isScheduled.set(false);
    deliverAll();
    afterBatch.run();
  }

  /** Runs the queued tasks and then {@code task}. Must be called on the event loop. */
  public void deliver(Task task) {
    deliverAll();
    task.deliver();
  }

  /** Runs the queued tasks. Call on the loop or, after its shutdown, from one thread at a time. */
  public void deliverAll() {
    if (newest.get() == null) {
      return;
    }
    Task rest = newest.getAndSet(null);
    Task oldest = null;
    while (rest != null) {
      Task next = rest.older;
      rest.older = oldest;
      oldest = rest;
      rest = next;
    }
    while (oldest != null) {
      Task task = oldest;
      oldest = task.older;
      task.older = null;
      try {
        task.deliver();
      } catch (RuntimeException | Error e) {
        // For example, a buffer allocation failed. The remaining tasks must still run.
        LOG.log(Level.ERROR, "an event loop task failed", e);
      }
    }
  }
}
