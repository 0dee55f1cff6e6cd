package dev.quoin.kv.listener.server;

import dev.quoin.kv.listener.loop.EventLoops;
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

/** A bound server socket with its connections and event loops. Thread-safe. */
final class NettyListener implements Listener {
  /** How long {@link #close} waits for the event loops to close their connections. */
  private static final long GRACE_NANOS = 500_000_000;

  /** A loop that dies never runs the task that closes the socket. */
  private static final long UNBIND_SECONDS = 2;

  private final Endpoint endpoint;
  private final Channel socket;
  private final EventLoops loops;
  private final List<ListenerLoop> listenerLoops;
  private final AtomicInteger open;
  private final Clock clock;

  NettyListener(
      Endpoint wanted,
      Channel socket,
      EventLoops loops,
      List<ListenerLoop> listenerLoops,
      AtomicInteger open,
      Clock clock) {
    this.endpoint =
        new Endpoint(wanted.host(), ((InetSocketAddress) socket.localAddress()).getPort());
    this.socket = socket;
    this.loops = loops;
    this.listenerLoops = listenerLoops;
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
    socket.close().awaitUninterruptibly(UNBIND_SECONDS, TimeUnit.SECONDS);
    Queue<CompletableFuture<?>> drains = new ConcurrentLinkedQueue<>();
    Queue<CompletableFuture<?>> closes = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] started =
        listenerLoops.stream()
            .map(listenerLoop -> startDrain(listenerLoop, drains, closes))
            .toArray(CompletableFuture<?>[]::new);
    long deadline = clock.nanos() + timeout.toNanos();
    boolean all = await(CompletableFuture.allOf(started), deadline) && await(all(drains), deadline);
    if (all) {
      await(all(closes), deadline);
    }
    close();
    return all;
  }

  private static CompletableFuture<?> startDrain(
      ListenerLoop listenerLoop,
      Queue<CompletableFuture<?>> drains,
      Queue<CompletableFuture<?>> closes) {
    CompletableFuture<?> started = new CompletableFuture<>();
    listenerLoop.forEach(
        guard -> {
          CompletableFuture<?> closed = new CompletableFuture<>();

          closes.add(closed);
          guard.channel().closeFuture().addListener(future -> closed.complete(null));
          drains.add(guard.drain());
        },
        () -> started.complete(null));
    return started;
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
      throw new IllegalStateException("a shutdown future failed unexpectedly", e);
    }
  }

  @Override
  public void close() {
    ChannelFuture unbound = socket.close();
    boolean mayWait =
        listenerLoops.stream().noneMatch(listenerLoop -> listenerLoop.loop().inEventLoop());
    if (mayWait) {
      unbound.awaitUninterruptibly(UNBIND_SECONDS, TimeUnit.SECONDS);
    }
    Queue<CompletableFuture<?>> abandoned = new ConcurrentLinkedQueue<>();
    for (ListenerLoop listenerLoop : listenerLoops) {
      if (!listenerLoop.loop().isShuttingDown()) {
        CompletableFuture<?> done = new CompletableFuture<>();
        abandoned.add(done);
        listenerLoop.forEach(ConnectionGuard::abandon, () -> done.complete(null));
      }
    }
    if (mayWait) {
      // Wait first, because a loop that shuts down closes its channels before it runs queued tasks.
      await(all(abandoned), clock.nanos() + GRACE_NANOS);
    }
    loops.close();
    if (mayWait) {
      closeLeftovers();
    }
  }

  /**
   * A loop that has died of an error has closed nothing, and its port would stay bound for the life
   * of the process.
   */
  private void closeLeftovers() {
    EventLoops.closeSocket(socket);
    listenerLoops.forEach(loop -> loop.leftOpen().forEach(EventLoops::closeSocket));
  }
}
