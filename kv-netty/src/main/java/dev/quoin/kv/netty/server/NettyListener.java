package dev.quoin.kv.netty.server;

import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.Listener;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** A bound socket with its connections and their event loops. Thread-safe. */
final class NettyListener implements Listener {
  /** How long a peer that was told to go may take to do so when it has all its answers. */
  private static final long GRACE_NANOS = 500_000_000;

  private final Endpoint endpoint;
  private final Channel socket;
  private final EventLoops loops;
  private final List<ListenerLoop> places;
  private final AtomicInteger open;
  private final Clock clock;

  NettyListener(
      Endpoint wanted,
      Channel socket,
      EventLoops loops,
      List<ListenerLoop> places,
      AtomicInteger open,
      Clock clock) {
    this.endpoint =
        new Endpoint(wanted.host(), ((InetSocketAddress) socket.localAddress()).getPort());
    this.socket = socket;
    this.loops = loops;
    this.places = places;
    this.open = open;
    this.clock = clock;
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public int connections() {
    return open.get();
  }

  @Override
  public boolean drain(Duration timeout) {
    socket.close().awaitUninterruptibly();
    Queue<CompletableFuture<?>> answered = new ConcurrentLinkedQueue<>();
    Queue<CompletableFuture<?>> gone = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] told =
        places.stream()
            .map(place -> tell(place, answered, gone))
            .toArray(CompletableFuture<?>[]::new);
    long deadline = clock.nanos() + timeout.toNanos();
    boolean all = await(CompletableFuture.allOf(told), deadline) && await(all(answered), deadline);
    if (all) {
      await(all(gone), Math.min(deadline, clock.nanos() + GRACE_NANOS));
    }
    close();
    return all;
  }

  private static CompletableFuture<?> tell(
      ListenerLoop place, Queue<CompletableFuture<?>> answered, Queue<CompletableFuture<?>> gone) {
    CompletableFuture<?> told = new CompletableFuture<>();
    place.forEach(
        guard -> {
          CompletableFuture<?> drained = new CompletableFuture<>();
          CompletableFuture<?> closed = new CompletableFuture<>();
          answered.add(drained);
          gone.add(closed);
          guard.channel().closeFuture().addListener(future -> closed.complete(null));
          guard.drain(() -> drained.complete(null));
        },
        () -> told.complete(null));
    return told;
  }

  private static CompletableFuture<?> all(Queue<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private boolean await(CompletableFuture<?> future, long deadline) {
    try {
      future.get(deadline - clock.nanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("is only ever completed", e);
    }
  }

  @Override
  public void close() {
    ChannelFuture unbound = socket.close();
    boolean mayWait = places.stream().noneMatch(place -> place.loop().inEventLoop());
    if (mayWait) {
      unbound.awaitUninterruptibly();
    }
    Queue<CompletableFuture<?>> abandoned = new ConcurrentLinkedQueue<>();
    for (ListenerLoop place : places) {
      if (!place.loop().isShuttingDown()) {
        CompletableFuture<?> done = new CompletableFuture<>();
        abandoned.add(done);
        place.forEach(ConnectionGuard::abandon, () -> done.complete(null));
      }
    }
    if (mayWait) {
      // A loop that is told to end closes its connections before it runs what waits.
      await(all(abandoned), clock.nanos() + GRACE_NANOS);
    }
    loops.close();
  }
}
