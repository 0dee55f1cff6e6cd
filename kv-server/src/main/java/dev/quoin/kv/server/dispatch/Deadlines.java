package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls that are still running after their deadlines. The layers below check deadlines
 * too, but cannot while a disk blocks their threads, and some protocols have no timeout in the
 * client. Thread-safe.
 *
 * <p>A timer for each call would cost more than most calls do. The calls are therefore linked into
 * a few lists, which one timer visits when the earliest of them is overdue.
 */
final class Deadlines {
  /** Lets the layers below report first, because they may know that a write was not applied. */
  private static final long GRACE_NANOS = Duration.ofMillis(250).toNanos();

  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(50).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int LISTS = 16;

  /** The place of a call in a circular list. Guarded by the list's head. */
  static final class Link {
    private final @Nullable Call call;
    private final Link head;
    private Link previous = this;
    private Link next = this;

    private Link() {
      this.call = null;
      this.head = this;
    }

    private Link(Call call, Link head) {
      this.call = call;
      this.head = head;
    }

    /** Stops watching the call. Idempotent. */
    void remove() {
      synchronized (head) {
        previous.next = next;
        next.previous = previous;
        previous = this;
        next = this;
      }
    }
  }

  private final List<Link> heads = Stream.generate(Link::new).limit(LISTS).toList();
  private final Clock clock;
  private final Scheduler scheduler;
  private final Runnable afterSweep;
  private volatile long sweepNanos;
  private Cancellable timer = () -> {};
  private boolean closed;

  /** After {@link #start}, {@code afterSweep} runs at least once a second. */
  Deadlines(Platform platform, Runnable afterSweep) {
    this.clock = platform.clock();
    this.scheduler = platform.scheduler();
    this.afterSweep = afterSweep;
    this.sweepNanos = clock.nanos() + 2 * MAX_PAUSE_NANOS;
  }

  void start() {
    sweepWithin(MAX_PAUSE_NANOS, clock.nanos());
  }

  /** Watches a call until its link is removed. */
  Link add(Call call, long nowNanos) {
    // The time spreads the threads over the lists, and is reproducible in a simulation.
    Link head = heads.get((int) (nowNanos >>> 10) & (LISTS - 1));
    Link link = new Link(call, head);
    synchronized (head) {
      link.previous = head.previous;
      link.next = head;
      head.previous.next = link;
      head.previous = link;
    }
    long left = untilOverdue(call, nowNanos);
    if (left < sweepNanos - nowNanos - MIN_PAUSE_NANOS) {
      sweepWithin(left, nowNanos);
    }
    return link;
  }

  private static long untilOverdue(Call call, long nowNanos) {
    return Math.min(call.context().remainingNanos(nowNanos), MAX_PAUSE_NANOS) + GRACE_NANOS;
  }

  private synchronized void sweepWithin(long nanos, long nowNanos) {
    long pause = Math.max(nanos, MIN_PAUSE_NANOS);
    if (!closed && pause < sweepNanos - nowNanos) {
      timer.cancel();
      sweepNanos = nowNanos + pause;
      timer = scheduler.schedule(this::sweep, Duration.ofNanos(pause));
    }
  }

  private void sweep() {
    long now = clock.nanos();
    synchronized (this) {
      // A call that the loop below misses then sets the timer itself.
      sweepNanos = now + 2 * MAX_PAUSE_NANOS;
    }
    List<Call> overdue = new ArrayList<>();
    long pause = MAX_PAUSE_NANOS;
    for (Link head : heads) {
      synchronized (head) {
        for (Link link = head.next; link.call != null; link = link.next) {
          long left = untilOverdue(link.call, now);
          if (left <= 0) {
            overdue.add(link.call);
          } else {
            pause = Math.min(pause, left);
          }
        }
      }
    }
    sweepWithin(pause, now);
    overdue.forEach(Call::timeOut);
    afterSweep.run();
  }

  synchronized void close() {
    closed = true;
    timer.cancel();
  }
}
