package dev.quoin.kv.listener.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects a connection's protocol from its first bytes and replaces itself with that protocol's
 * handlers. On a TLS port it first installs the TLS handler, and rejects plaintext clients with an
 * error.
 */
final class ProtocolDetector extends ChannelInboundHandlerAdapter {
  /** The maximum number of bytes needed to detect any protocol. */
  private static final int MAX_DETECTION_BYTES = 1 << 10;

  private final List<WireProtocol> protocols;
  private final ConnectionContext context;
  private final ConnectionGuard guard;
  private @Nullable ByteBuf first;

  /** The TLS configuration until the handshake starts; null afterwards and on plaintext ports. */
  private @Nullable Tls pendingTls;

  ProtocolDetector(List<WireProtocol> protocols, ConnectionContext context, ConnectionGuard guard) {
    this.protocols = protocols;
    this.context = context;
    this.guard = guard;
    this.pendingTls = context.options().tls();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    ByteBuf before = first;
    ByteBuf bytes =
        before == null
            ? in
            : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), before, in);
    first = bytes;
    skipBlanks(bytes);
    if (bytes.isReadable()) {
      context.memory().reservePartial(bytes.readableBytes());
      decide(ctx, bytes);
    } else {
      first = null;
      bytes.release();
    }
  }

  /** Skips leading whitespace: text protocols ignore it and binary ones never start with it. */
  private static void skipBlanks(ByteBuf bytes) {
    while (bytes.isReadable() && isBlank(bytes.getByte(bytes.readerIndex()))) {
      bytes.skipBytes(1);
    }
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\r' || b == '\n';
  }

  private void decide(ChannelHandlerContext ctx, ByteBuf bytes) {
    Tls tls = pendingTls;
    if (tls != null && TlsHandshake.beginsWith(bytes)) {
      pendingTls = null;
      first = null;
      context.memory().clearInbound();
      TlsHandshake.begin(ctx, tls, context, bytes);
      return;
    }
    boolean undecided = false;
    for (ForeignProtocol foreign : ForeignProtocol.values()) {
      Match match = isServedOrUnknown(foreign) ? Match.NO : foreign.recognise(bytes);
      if (match == Match.YES) {
        rejectForeign(ctx, foreign);
        return;
      }
      undecided |= match == Match.MORE;
    }
    if (undecided && bytes.readableBytes() < MAX_DETECTION_BYTES) {
      return;
    }
    for (WireProtocol protocol : protocols) {
      Match match = protocol.recognise(bytes);
      if (match == Match.YES) {
        installProtocol(ctx, protocol, bytes);
        return;
      }
      undecided |= match == Match.MORE;
    }
    if (!undecided || bytes.readableBytes() >= MAX_DETECTION_BYTES) {
      rejectForeign(ctx, ForeignProtocol.UNKNOWN);
    }
  }

  private boolean isServedOrUnknown(ForeignProtocol foreign) {
    return foreign == ForeignProtocol.UNKNOWN
        || protocols.stream().anyMatch(served -> served.name().equalsIgnoreCase(foreign.name()));
  }

  private void installProtocol(ChannelHandlerContext ctx, WireProtocol protocol, ByteBuf bytes) {
    context.setProtocol(protocol);
    if (pendingTls != null) {
      guard.refuse(
          KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              "this port requires TLS; enable TLS in the client and configure the CA certificate"));
      return;
    }
    if (!guard.isCounted()) {
      guard.refuse(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "too many connections (the limit is " + context.options().maxConnections() + ")"));
      return;
    }
    first = null;
    protocol.install(ctx.pipeline(), context);
    ctx.pipeline().addLast(ExceptionHandler.INSTANCE);
    ctx.fireChannelRead(bytes);
    if (!ctx.isRemoved()) {
      ctx.pipeline().remove(this);
    }
  }

  private void rejectForeign(ChannelHandlerContext ctx, ForeignProtocol foreign) {
    String served =
        pendingTls != null
            ? "TLS"
            : protocols.stream().map(WireProtocol::name).collect(Collectors.joining(", "));
    String what = foreign == ForeignProtocol.UNKNOWN ? "an unknown protocol" : foreign.name();
    context.close(
        foreign.error(ctx.alloc(), "this port expects " + served + " but received " + what));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      ctx.close();
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (first != null) {
      first.release();
      first = null;
    }
  }
}
