package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.transport.ListenOptions;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one listener on one event loop. A single periodic timer checks the timeouts of
 * all of them. Unless they say otherwise, methods must be called on that loop.
 */
final class ListenerLoop {
  private static final long MAX_CHECK_INTERVAL_NANOS = 1_000_000_000;
  private static final long MIN_CHECK_INTERVAL_NANOS = 5_000_000;

  /** The maximum number of connections awaiting rejection, each of which uses a file descriptor. */
  private static final int MAX_REFUSED = 16;

  private final EventLoop loop;
  private final ListenerContext shared;
  private final ArrivalEstimator arrivals;
  private final AtomicInteger open;
  private final Set<ConnectionGuard> guards = new HashSet<>();
  private int refused;
  private @Nullable Future<?> sweep;

  /** Creates an empty set; {@code open} counts the listener's connections on all its loops. */
  ListenerLoop(EventLoop loop, ListenerContext shared, AtomicInteger open) {
    this.loop = loop;
    this.shared = shared;
    this.arrivals = new ArrivalEstimator(loop, shared.clock());
    this.open = open;
  }

  EventLoop loop() {
    return loop;
  }

  ArrivalEstimator arrivals() {
    return arrivals;
  }

  /**
   * Returns whether too many connections are awaiting rejection. The bound shrinks with the
   * connection limit, since a low limit suggests that file descriptors are scarce.
   */
  boolean hasTooManyRejections() {
    return refused >= Math.min(MAX_REFUSED, 4 + shared.options().maxConnections() / 16);
  }

  /** Returns whether the listener has reached its connection limit. */
  boolean isFull() {
    return open.get() >= shared.options().maxConnections();
  }

  /** Counts a new connection; returns false if it would exceed the limit. */
  boolean tryCount() {
    if (open.incrementAndGet() <= shared.options().maxConnections()) {
      return true;
    }
    open.decrementAndGet();
    return false;
  }

  void add(ConnectionGuard guard) {
    guards.add(guard);
    refused += guard.isCounted() ? 0 : 1;
    if (sweep == null) {
      long delay = checkIntervalNanos(shared.options());
      sweep = loop.scheduleWithFixedDelay(this::check, delay, delay, TimeUnit.NANOSECONDS);
    }
  }

  void remove(ConnectionGuard guard) {
    if (guards.remove(guard)) {
      if (guard.isCounted()) {
        open.decrementAndGet();
      } else {
        refused--;
      }
    }
    if (guards.isEmpty() && sweep != null) {
      sweep.cancel(false);
      sweep = null;
    }
  }

  /**
   * Runs {@code task} for each connection on the event loop, unless that has ended. May be called
   * from any thread.
   */
  void forEach(Consumer<ConnectionGuard> task, Runnable afterwards) {
    try {
      loop.execute(() -> {
        List.copyOf(guards).forEach(task);
        afterwards.run();
      });
    } catch (RejectedExecutionException ended) {
      afterwards.run();
    }
  }

  /** Returns the connections that the loop has left open. Call it only after the loop has ended. */
  List<Channel> leftOpen() {
    return guards.stream().map(ConnectionGuard::channel).filter(Channel::isOpen).toList();
  }

  private void check() {
    long now = shared.clock().nanos();
    for (ConnectionGuard guard : new ArrayList<>(guards)) {
      guard.check(now);
    }
  }

  private static long checkIntervalNanos(ListenOptions options) {
    long shortest =
        Math.min(options.handshakeTimeout().toNanos(), options.writeStallTimeout().toNanos());
    return Math.max(MIN_CHECK_INTERVAL_NANOS, Math.min(MAX_CHECK_INTERVAL_NANOS, shortest / 8));
  }
}
