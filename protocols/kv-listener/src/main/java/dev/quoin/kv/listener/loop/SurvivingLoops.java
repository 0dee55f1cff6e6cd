package dev.quoin.kv.listener.loop;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Event loops that continue after an {@link OutOfMemoryError}. Netty's standard loops terminate, so
 * an application that fills its heap once would lose its connections and could not open new ones.
 */
final class SurvivingLoops extends MultiThreadIoEventLoopGroup {
  private SurvivingLoops(int threads, ThreadFactory factory, IoHandlerFactory io) {
    super(threads, factory, io);
  }

  static EventLoopGroup newGroup(int threads, ThreadFactory factory, boolean epoll) {
    return new SurvivingLoops(
        threads, factory, epoll ? EpollFix.newFactory() : NioIoHandler.newFactory());
  }

  @Override
  protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
    return new SingleThreadIoEventLoop(this, executor, io) {
      @Override
      protected void run() {
        while (true) {
          try {
            super.run();
            return;
          } catch (OutOfMemoryError e) {
            // Logging would fail too. Sockets that are still ready are reported again.
            if (isShuttingDown()) {
              throw e;
            }
          }
        }
      }
    };
  }
}
