package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Protects a resource, such as native memory, from being freed while calls are using it. Calls
 * enter and leave the gate, and {@link #close} rejects new calls and waits for those in progress.
 *
 * <p>A call costs two uncontended atomic additions. The counters are striped by thread to avoid
 * sharing a cache line. A thread that closes the gate while inside it deadlocks.
 *
 * <pre>{@code
 * int ticket = gate.enter();
 * try {
 *   … native call …
 * } finally {
 *   gate.leave(ticket);
 * }
 * }</pre>
 */
public final class CloseGate {
  private static final int STRIPES = 64;

  /** The distance between stripes in ints: 128 bytes, to defeat the adjacent-line prefetcher. */
  private static final int STRIPE_STRIDE = 32;

  private static final long DRAIN_PAUSE_NANOS = 50_000;

  private final String description;
  private final AtomicIntegerArray inside = new AtomicIntegerArray((STRIPES + 1) * STRIPE_STRIDE);
  private final AtomicInteger closers = new AtomicInteger();
  private volatile boolean closed;

  /**
   * Creates an open gate.
   *
   * @param description a description of the resource for error messages, such as "engine at /data"
   */
  public CloseGate(String description) {
    this.description = description;
  }

  /**
   * Registers the start of a call.
   *
   * @return the ticket to pass to {@link #leave}
   * @throws KvException {@code CLOSED} if the gate is closed
   */
  public int enter() {
    int stripe = (((int) Thread.currentThread().threadId() & (STRIPES - 1)) + 1) * STRIPE_STRIDE;
    inside.getAndIncrement(stripe);
    if (closed) {
      inside.getAndDecrement(stripe);
      throw closedException();
    }
    return stripe;
  }

  /** Registers the end of the call that received {@code ticket} from {@link #enter}. */
  public void leave(int ticket) {
    inside.getAndDecrement(ticket);
  }

  /**
   * Returns a bit mask of the stripes that have no call in progress. This supports safe reclamation
   * without closing the gate: after an object has been made unreachable, no call can still be using
   * it once every stripe has been seen empty.
   */
  public long emptyStripes() {
    return emptyStripes(-1);
  }

  /** Returns {@link #emptyStripes()}, ignoring the caller's own call with the given ticket. */
  public long emptyStripes(int ticket) {
    long empty = 0;
    for (int i = 0; i < STRIPES; i++) {
      int stripe = (i + 1) * STRIPE_STRIDE;
      if (inside.get(stripe) == (stripe == ticket ? 1 : 0)) {
        empty |= 1L << i;
      }
    }
    return empty;
  }

  /** Returns whether the gate rejects new calls. */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Checks that the gate is open without entering it, for calls that do not use the resource.
   *
   * @throws KvException {@code CLOSED} if the gate is closed
   */
  public void checkOpen() {
    if (closed) {
      throw closedException();
    }
  }

  /**
   * Closes the gate and waits, uninterruptibly, until all calls in progress have left.
   *
   * @return true for the first caller, or false for later ones, which also wait
   */
  public boolean close() {
    boolean first = closers.getAndIncrement() == 0;
    closed = true;
    boolean interrupted = false;
    for (int stripe = STRIPE_STRIDE; stripe < inside.length(); stripe += STRIPE_STRIDE) {
      while (inside.get(stripe) != 0) {
        // Clear the interrupt: parkNanos would otherwise return at once and this loop would spin.
        interrupted |= Thread.interrupted();
        LockSupport.parkNanos(this, DRAIN_PAUSE_NANOS);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return first;
  }

  private KvException closedException() {
    return KvException.notApplied(ErrorCode.CLOSED, description + " is closed");
  }
}
