package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.spi.runtime.Clock;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Notes when bytes last arrived. It precedes the TLS handler, which passes on whole records only.
 */
@Sharable // gRPC tries each address of a host with a new socket.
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
