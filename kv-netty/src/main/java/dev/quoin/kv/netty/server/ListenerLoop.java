package dev.quoin.kv.netty.server;

import dev.quoin.kv.spi.transport.ListenOptions;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one listener on one event loop, looked at from time to time: one timer for all
 * of them instead of one each. Not thread-safe: for that loop only, but for {@link #forEach}.
 */
final class ListenerLoop {
  private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;
  private static final long SHORTEST_PAUSE_NANOS = 5_000_000;

  /** How many connections that are too many may wait to be told so, each with a descriptor. */
  private static final int MAX_REFUSED = 16;

  private final EventLoop loop;
  private final Service service;
  private final Turn turn;
  private final AtomicInteger open;
  private final Set<ConnectionGuard> guards = new HashSet<>();
  private int refused;
  private @Nullable Future<?> sweep;

  /**
   * Makes the place for the connections of a loop.
   *
   * @param open counts those of all loops
   */
  ListenerLoop(EventLoop loop, Service service, AtomicInteger open) {
    this.loop = loop;
    this.service = service;
    this.turn = new Turn(loop, service.clock());
    this.open = open;
  }

  EventLoop loop() {
    return loop;
  }

  Turn turn() {
    return turn;
  }

  /**
   * Returns whether too many wait here to be told that they are too many: fewer where few may be
   * connected, as descriptors are scarce then.
   */
  boolean isCrowded() {
    return refused >= Math.min(MAX_REFUSED, 4 + service.options().maxConnections() / 16);
  }

  /** Returns whether there are as many connections as there may be. */
  boolean isFull() {
    return open.get() >= service.options().maxConnections();
  }

  /** Returns whether one more may be taken, and counts it if so. */
  boolean tryCount() {
    if (open.incrementAndGet() <= service.options().maxConnections()) {
      return true;
    }
    open.decrementAndGet();
    return false;
  }

  void add(ConnectionGuard guard) {
    guards.add(guard);
    refused += guard.isCounted() ? 0 : 1;
    if (sweep == null) {
      long pause = pauseNanos(service.options());
      sweep = loop.scheduleWithFixedDelay(this::check, pause, pause, TimeUnit.NANOSECONDS);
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

  /** Has something done with each connection, on the loop; from any thread. */
  void forEach(Consumer<ConnectionGuard> task, Runnable afterwards) {
    loop.execute(
        () -> {
          List.copyOf(guards).forEach(task);
          afterwards.run();
        });
  }

  private void check() {
    long now = service.clock().nanos();
    for (ConnectionGuard guard : new ArrayList<>(guards)) {
      guard.check(now);
    }
  }

  private static long pauseNanos(ListenOptions options) {
    long shortest =
        Math.min(options.handshakeTimeout().toNanos(), options.writeStallTimeout().toNanos());
    return Math.max(SHORTEST_PAUSE_NANOS, Math.min(LONGEST_PAUSE_NANOS, shortest / 8));
  }
}
