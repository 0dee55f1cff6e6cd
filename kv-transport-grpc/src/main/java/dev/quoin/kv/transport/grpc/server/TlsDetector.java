package dev.quoin.kv.transport.grpc.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Checks the first byte of a connection to a TLS port, and sends plaintext clients a refusal that
 * they can read.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
  private static final int HANDSHAKE_RECORD = 0x16;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf first = (ByteBuf) message;
    if (first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
      context.fireChannelRead(message);
      context.pipeline().remove(this);
    } else {
      first.release();
      context.pipeline().replace(this, null, ConnectionRefusal.withoutTls());
    }
  }
}
