package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.spi.runtime.Clock;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Notes when bytes last arrived. It precedes the TLS handler, which passes on whole records only.
 */
final class ReadClock extends ChannelInboundHandlerAdapter {
  private final Clock clock;
  private volatile long readNanos;

  ReadClock(Clock clock) {
    this.clock = clock;
    this.readNanos = clock.nanos();
  }

  /** May be called on any thread. */
  long silentNanos() {
    return clock.nanos() - readNanos;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    readNanos = clock.nanos();
    context.fireChannelRead(message);
  }
}
