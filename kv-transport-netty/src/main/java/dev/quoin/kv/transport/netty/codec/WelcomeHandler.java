package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.tls.TlsFailure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * The client side of the handshake. Sends a {@link Hello}, waits for the {@link Welcome}, and
 * replaces itself with the frame handler. If another kind of server responds, the error quotes its
 * response.
 */
public final class WelcomeHandler extends ByteToMessageDecoder {
  private static final int SHOWN_BYTES = 80;

  private final String where;
  private final Hello hello;
  private final Function<Welcome, ChannelHandler> next;
  private final BiConsumer<ChannelHandlerContext, KvException> failed;
  private boolean ended;

  /**
   * Creates a handler for one connection.
   *
   * @param where the endpoint, for error messages
   * @param next returns the frame handler after a successful handshake
   * @param failed called once, instead of {@code next}, if the handshake fails; must close the
   *     connection
   */
  public WelcomeHandler(
      String where,
      Hello hello,
      Function<Welcome, ChannelHandler> next,
      BiConsumer<ChannelHandlerContext, KvException> failed) {
    this.where = where;
    this.hello = hello;
    this.next = next;
    this.failed = failed;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ByteBuf out = ctx.alloc().ioBuffer(64);
    hello.write(out);
    ctx.writeAndFlush(out);
    ctx.fireChannelActive();
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (ended) {
      in.skipBytes(in.readableBytes());
    } else if (!Handshake.isMagic(in)) {
      String shown = shown(in);
      in.skipBytes(in.readableBytes());
      fail(
          ctx,
          ErrorCode.UNSUPPORTED,
          "does not use the native protocol; it responded with " + shown);
    } else if (Handshake.isComplete(in)) {
      Welcome welcome = Welcome.read(in);
      if (welcome.isRefusal()) {
        fail(ctx, welcome.code(), "rejected the connection: " + welcome.why());
      } else if (welcome.version() != hello.highest()) {
        fail(
            ctx,
            ErrorCode.UNSUPPORTED,
            "uses protocol version %s, but this client requires version %s"
                .formatted(welcome.version(), hello.highest()));
      } else if (welcome.isTooOld()) {
        fail(ctx, ErrorCode.UNSUPPORTED, Feature.TOO_OLD);
      } else {
        ended = true;
        ctx.pipeline().addAfter(ctx.name(), null, next.apply(welcome));
        ctx.pipeline().remove(this);
      }
    }
  }

  private static String shown(ByteBuf in) {
    int length = Math.min(SHOWN_BYTES, in.readableBytes());
    if (in.getByte(in.readerIndex()) == 0x15) {
      return "a TLS alert, so enable TLS in the client";
    }
    if (length > 3
        && in.getMedium(in.readerIndex()) < 1 << 14
        && in.getByte(in.readerIndex() + 3) == 4) {
      return "HTTP/2 settings, so it may be a gRPC port";
    }
    return "'"
        + in.toString(in.readerIndex(), length, StandardCharsets.ISO_8859_1)
            .strip()
            .replaceAll("[^ -~]+", ".")
        + "'";
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    fail(ctx, ErrorCode.UNAVAILABLE, "closed the connection during the handshake");
    super.channelInactive(ctx);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Throwable why =
        cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
    if (why instanceof SSLException tls) {
      fail(ctx, ErrorCode.UNSUPPORTED, TlsFailure.describe(tls));
    } else if (why instanceof KvException) {
      fail(ctx, ErrorCode.UNSUPPORTED, "sent an invalid handshake: " + why.getMessage());
    } else {
      fail(
          ctx,
          ErrorCode.UNAVAILABLE,
          "dropped the connection during the handshake: " + why.getMessage());
    }
  }

  private void fail(ChannelHandlerContext ctx, ErrorCode code, String what) {
    if (!ended) {
      ended = true;
      failed.accept(ctx, KvException.notApplied(code, where + " " + what));
    }
  }
}
