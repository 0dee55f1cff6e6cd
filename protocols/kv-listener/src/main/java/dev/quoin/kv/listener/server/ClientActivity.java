package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.runtime.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * When data last moved on a connection, in each direction. Times are those of the listener's clock.
 * Not thread-safe: used on the connection's event loop.
 */
final class ClientActivity {
  private final Channel channel;
  private final Clock clock;
  private long inputNanos;

  ClientActivity(Channel channel, Clock clock) {
    this.channel = channel;
    this.clock = clock;
    this.inputNanos = clock.nanos();
  }

  void recordInput() {
    inputNanos = clock.nanos();
  }

  long nanosSinceInput() {
    return clock.nanos() - inputNanos;
  }

  /**
   * Returns the time since data last left for the client. A socket buffers megabytes, so a slow
   * client can read for a long time while Netty sees no progress. Only epoll can ask the kernel.
   *
   * @param writtenNanos when the node last wrote to the socket, for the other transports
   */
  long nanosSinceOutput(long writtenNanos) {
    if (channel instanceof EpollSocketChannel socket && socket.isOpen()) {
      try {
        return TimeUnit.MILLISECONDS.toNanos(socket.tcpInfo().lastDataSent());
      } catch (ChannelException unsupported) {
        // Some emulations of Linux lack TCP_INFO.
      }
    }
    return clock.nanos() - writtenNanos;
  }
}
