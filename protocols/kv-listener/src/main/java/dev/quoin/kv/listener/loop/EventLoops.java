package dev.quoin.kv.listener.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;

/** A group of event loops, each a daemon thread that starts on first use. Thread-safe. */
public final class EventLoops implements AutoCloseable {
  static {
    FlightRecorderFix.apply();
  }

  private final List<Thread> started = new CopyOnWriteArrayList<>();
  private final EventLoopGroup group;
  private final boolean epoll;

  private EventLoops(String name, int threads, boolean epoll) {
    ThreadFactory named = new DefaultThreadFactory(name, true);
    ThreadFactory recording =
        loop -> {
          Thread thread = named.newThread(loop);
          started.add(thread);
          return thread;
        };
    this.group = SurvivingLoops.newGroup(threads, recording, epoll);
    this.epoll = epoll;
  }

  /**
   * Creates the event loops.
   *
   * @param name the prefix of the thread names
   * @param epollWanted whether to use native epoll where it is available
   * @throws KvException UNSUPPORTED if Netty is older than 4.2
   */
  public static EventLoops open(String name, int threads, boolean epollWanted) {
    checkNettyVersion();
    return new EventLoops(name, threads, epollWanted && Epoll.isAvailable());
  }

  /** Frameworks that manage the version of Netty may select 4.1. */
  private static void checkNettyVersion() {
    try {
      Class.forName("io.netty.channel.IoHandler");
    } catch (ClassNotFoundException e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "Quoin needs Netty 4.2, but the application has an earlier version; set io.netty:netty-bom to 4.2.22.Final or later, and import it before any other BOM",
          e);
    }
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

  /** Returns the options that make the kernel probe a silent connection, as Redis does. */
  public Map<ChannelOption<Integer>, Integer> keepAliveOptions() {
    int idleSeconds = 300;
    int intervalSeconds = 100;
    int probes = 3;
    return epoll
        ? Map.of(
            EpollChannelOption.TCP_KEEPIDLE, idleSeconds,
            EpollChannelOption.TCP_KEEPINTVL, intervalSeconds,
            EpollChannelOption.TCP_KEEPCNT, probes)
        : Map.of(
            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds,
            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), intervalSeconds,
            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), probes);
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
    if (started.contains(Thread.currentThread())) {
      return;
    }
    // The group's termination future never completes if a loop has ended while the heap was full.
    boolean interrupted = false;
    for (Thread thread : started) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
