package dev.quoin.kv.transport.grpc.channel;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.AbstractNioChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.UnixChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The I/O threads and channel types of a listener or client: epoll if available, else NIO. */
public final class EventLoops implements AutoCloseable {
  private static final boolean NATIVE = Epoll.isAvailable();
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 5;

  private final EventLoopGroup group;
  private final List<ServerChannel> serverSockets = new CopyOnWriteArrayList<>();

  public EventLoops(String name, int threads) {
    IoHandlerFactory io = NATIVE ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    this.group = new SurvivingLoops(threads, isolatedThreads(name), io);
  }

  /**
   * Returns a factory for threads that inherit neither thread-locals nor the context class loader.
   * A loop's thread is started by an arbitrary first caller and then serves all callers.
   */
  private static ThreadFactory isolatedThreads(String name) {
    AtomicInteger number = new AtomicInteger();
    return loop -> {
      Runnable body = () -> FastThreadLocalThread.runWithFastThreadLocal(loop);
      Thread thread = new Thread(null, body, name + "-" + number.incrementAndGet(), 0, false);
      thread.setDaemon(true);
      thread.setContextClassLoader(EventLoops.class.getClassLoader());
      return thread;
    };
  }

  public EventLoopGroup group() {
    return group;
  }

  public ServerChannel newServerChannel() {
    ServerChannel socket = NATIVE ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    serverSockets.add(socket);
    return socket;
  }

  Channel newClientChannel(ChannelHandler... first) {
    Channel socket = NATIVE ? new EpollSocketChannel() : new NioSocketChannel();
    socket.pipeline().addLast(first);
    return socket;
  }

  public boolean isCurrentThread() {
    for (var loop : group) {
      if (loop.inEventLoop()) {
        return true;
      }
    }
    return false;
  }

  /** Stops the threads and waits for them, unless called on one of them. */
  @Override
  public void close() {
    var ended = group.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (!isCurrentThread()) {
      ended.awaitUninterruptibly(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (ended.isDone()) {
        // A loop that has died of an error has left its port bound.
        serverSockets.forEach(EventLoops::closeSocket);
      }
    }
  }

  private static void closeSocket(Channel channel) {
    try {
      if (channel instanceof UnixChannel unix) {
        unix.fd().close();
      } else if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
        nio.ch().close();
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot close " + channel + ": " + e, e);
    }
  }
}
