package dev.quoin.kv.netty.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** A group of event loops, each a daemon thread that starts on first use. Thread-safe. */
public final class EventLoops implements AutoCloseable {
  private final EventLoopGroup group;
  private final boolean epoll;

  private EventLoops(EventLoopGroup group, boolean epoll) {
    this.group = group;
    this.epoll = epoll;
  }

  /**
   * Creates the event loops.
   *
   * @param name the prefix of the thread names
   * @param epollWanted whether to use native epoll where it is available
   */
  @SuppressWarnings(
      "deprecation") // The replacements do not exist in Netty 4.1, which Spring Boot 3 uses.
  public static EventLoops open(String name, int threads, boolean epollWanted) {
    boolean epoll = epollWanted && Epoll.isAvailable();
    ThreadFactory factory = new DefaultThreadFactory(name, true);
    return new EventLoops(
        epoll ? epollGroup(threads, factory) : new NioEventLoopGroup(threads, factory), epoll);
  }

  @SuppressWarnings("deprecation") // Only for Netty 4.1.
  private static EventLoopGroup epollGroup(int threads, ThreadFactory factory) {
    try {
      Class.forName("io.netty.channel.IoHandler");
    } catch (ClassNotFoundException netty41) {
      return new EpollEventLoopGroup(threads, factory);
    }
    return EpollFix.newGroup(threads, factory);
  }

  public EventLoopGroup group() {
    return group;
  }

  public List<EventLoop> all() {
    List<EventLoop> loops = new ArrayList<>();
    for (EventExecutor executor : group) {
      loops.add((EventLoop) executor);
    }
    return loops;
  }

  /** Returns the socket channel class that matches these event loops. */
  public Class<? extends Channel> socket() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** Returns the server socket channel class that matches these event loops. */
  public Class<? extends ServerChannel> serverSocket() {
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Closes the socket of a channel whose loop has ended, unless it is closed already. */
  public static void closeSocket(Channel channel) {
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

  /** Stops the threads and waits for them to exit, unless called from one of them. Idempotent. */
  @Override
  public void close() {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    for (EventExecutor executor : group) {
      if (executor.inEventLoop()) {
        return;
      }
    }
    group.terminationFuture().awaitUninterruptibly();
  }
}
