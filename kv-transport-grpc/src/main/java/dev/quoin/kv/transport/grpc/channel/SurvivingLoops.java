package dev.quoin.kv.transport.grpc.channel;

import io.grpc.netty.shaded.io.netty.channel.IoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Event loops that continue after an {@link OutOfMemoryError}, which terminates Netty's standard
 * loops. The class of the same name in kv-listener cannot be used, because gRPC has a shaded copy
 * of Netty.
 */
final class SurvivingLoops extends MultiThreadIoEventLoopGroup {
  SurvivingLoops(int threads, ThreadFactory factory, IoHandlerFactory io) {
    super(threads, factory, io);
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
