package dev.quoin.kv.transport.grpc.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Rejects a connection that exceeds the connection limit or does not use the required TLS. Sends an
 * empty HTTP/2 SETTINGS frame and a GOAWAY frame with the reason, then closes the connection.
 *
 * <pre>
 * length (24) | type (8) | flags (8) | stream (32)
 * 0           | 4        | 0         | 0              SETTINGS
 * 8 + text    | 7        | 0         | 0              GOAWAY
 * last stream (32) = 0   | error (32)      | text
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection.
final class ConnectionRefusal extends ChannelInboundHandlerAdapter {
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final int ENHANCE_YOUR_CALM = 0xb;
  private static final int INADEQUATE_SECURITY = 0xc;
  private static final long CLOSE_DELAY_SECONDS = 1;

  private final int error;
  private final String why;

  private ConnectionRefusal(int error, String why) {
    this.error = error;
    this.why = why;
  }

  static ConnectionRefusal tooMany(int limit) {
    return new ConnectionRefusal(ENHANCE_YOUR_CALM, "too many connections; the limit is " + limit);
  }

  static ConnectionRefusal withoutTls() {
    return new ConnectionRefusal(
        INADEQUATE_SECURITY,
        "this port requires TLS; enable TLS in the client and configure the CA certificate");
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (context.channel().isActive()) {
      channelActive(context);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    byte[] text = why.getBytes(StandardCharsets.US_ASCII);
    ByteBuf frames = context.alloc().buffer();
    frames.writeMedium(0).writeByte(SETTINGS).writeByte(0).writeInt(0);
    frames.writeMedium(8 + text.length).writeByte(GOAWAY).writeByte(0).writeInt(0);
    frames.writeInt(0).writeInt(error).writeBytes(text);
    // Closing now, with unread input, would send a TCP reset that could discard these frames.
    context
        .writeAndFlush(frames)
        .addListener(sent -> ((DuplexChannel) context.channel()).shutdownOutput());
    context.executor().schedule(() -> context.close(), CLOSE_DELAY_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
