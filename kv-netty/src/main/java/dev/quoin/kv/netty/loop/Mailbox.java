package dev.quoin.kv.netty.loop;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What threads from outside have for an event loop: letters, delivered on the loop in the order in
 * which they were posted. However many are posted before the loop gets to them, it is woken once,
 * and what they cause to be written is flushed once.
 *
 * <p>The letters are linked to each other, the newest first, so that posting makes no object and
 * takes no lock; {@link #deliverAll} turns the chain around.
 */
public final class Mailbox implements Runnable {
  /** Something to be done on the loop; is posted once at most. */
  public abstract static class Task {
    private @Nullable Task older;

    /** Makes a letter that is in no mailbox. */
    protected Task() {}

    /** Does it, on the loop. Throws nothing. */
    protected abstract void deliver();
  }

  private static final Logger LOG = System.getLogger(Mailbox.class.getName());

  private final AtomicReference<@Nullable Task> newest = new AtomicReference<>();

  /** How many threads have letters held until they have posted all of theirs. */
  private final AtomicInteger holders = new AtomicInteger();

  private final Executor loop;
  private final Runnable afterwards;

  /**
   * Makes an empty mailbox.
   *
   * @param afterwards is run on the loop behind the letters that it was woken for
   */
  public Mailbox(Executor loop, Runnable afterwards) {
    this.loop = loop;
    this.afterwards = afterwards;
  }

  /**
   * Puts a letter in, from any thread.
   *
   * @return false if the loop has ended: the letter, and any that were posted at the same time, may
   *     never be delivered
   */
  public boolean post(Task letter) {
    Task before = newest.get();
    letter.older = before;
    while (!newest.compareAndSet(before, letter)) {
      before = newest.get();
      letter.older = before;
    }
    // Whoever made the box not empty, or ends holding it, wakes the loop.
    return before != null || holders.get() > 0 || wake();
  }

  /** Runs a task on the calling thread, and wakes the loop only behind it for what it posts. */
  public void together(Runnable task) {
    holders.incrementAndGet();
    try {
      task.run();
    } finally {
      holders.decrementAndGet();
      if (newest.get() != null) {
        wake();
      }
    }
  }

  private boolean wake() {
    try {
      loop.execute(this);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Delivers what there is, and does what is to be done afterwards; the loop calls this. */
  @Override
  public void run() {
    deliverAll();
    afterwards.run();
  }

  /** Delivers a letter of the loop's own: at once, behind what there is. */
  public void deliver(Task letter) {
    deliverAll();
    letter.deliver();
  }

  /** Delivers what there is, on the loop, or on any one thread once the loop has ended. */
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
      Task letter = oldest;
      oldest = letter.older;
      letter.older = null;
      try {
        letter.deliver();
      } catch (RuntimeException | Error e) {
        // Such as no memory for a buffer: the letters behind this one are not lost with it.
        LOG.log(Level.ERROR, "a letter to the event loop was not delivered", e);
      }
    }
  }
}
