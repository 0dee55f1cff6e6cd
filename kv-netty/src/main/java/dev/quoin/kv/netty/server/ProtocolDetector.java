package dev.quoin.kv.netty.server;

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
 * Looks at the first bytes of a connection, and replaces itself by the handlers of the protocol
 * that they belong to. Where TLS is spoken it first puts that before itself, and tells those who
 * begin with anything else.
 */
final class ProtocolDetector extends ChannelInboundHandlerAdapter {
  /** Within so many bytes every protocol has shown itself. */
  private static final int ENOUGH_BYTES = 1 << 10;

  private final List<WireProtocol> protocols;
  private final ConnectionContext context;
  private final ConnectionGuard guard;
  private @Nullable ByteBuf first;

  /** What is to be spoken before anything else, until it is. */
  private @Nullable Tls awaited;

  ProtocolDetector(List<WireProtocol> protocols, ConnectionContext context, ConnectionGuard guard) {
    this.protocols = protocols;
    this.context = context;
    this.guard = guard;
    this.awaited = context.options().tls();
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
      context.holdPart(bytes.readableBytes());
      decide(ctx, bytes);
    } else {
      first = null;
      bytes.release();
    }
  }

  /** Empty lines and spaces mean nothing in protocols of text, and others begin with neither. */
  private static void skipBlanks(ByteBuf bytes) {
    int blanks = 0;
    while (blanks < bytes.readableBytes() && isBlank(bytes.getByte(bytes.readerIndex() + blanks))) {
      blanks++;
    }
    bytes.skipBytes(blanks);
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\r' || b == '\n';
  }

  private void decide(ChannelHandlerContext ctx, ByteBuf bytes) {
    Tls tls = awaited;
    if (tls != null && TlsHandshake.beginsWith(bytes)) {
      awaited = null;
      first = null;
      context.whole();
      TlsHandshake.begin(ctx, tls, context.options().handshakeTimeout(), bytes);
      return;
    }
    boolean undecided = false;
    for (ForeignProtocol stranger : ForeignProtocol.values()) {
      Match match = isSpokenOrUnknown(stranger) ? Match.NO : stranger.recognise(bytes);
      if (match == Match.YES) {
        turnAway(ctx, stranger);
        return;
      }
      undecided |= match == Match.MORE;
    }
    if (undecided && bytes.readableBytes() < ENOUGH_BYTES) {
      return;
    }
    for (WireProtocol protocol : protocols) {
      Match match = protocol.recognise(bytes);
      if (match == Match.YES) {
        become(ctx, protocol, bytes);
        return;
      }
      undecided |= match == Match.MORE;
    }
    if (!undecided || bytes.readableBytes() >= ENOUGH_BYTES) {
      turnAway(ctx, ForeignProtocol.UNKNOWN);
    }
  }

  private boolean isSpokenOrUnknown(ForeignProtocol stranger) {
    return stranger == ForeignProtocol.UNKNOWN
        || protocols.stream().anyMatch(spoken -> spoken.name().equalsIgnoreCase(stranger.name()));
  }

  private void become(ChannelHandlerContext ctx, WireProtocol protocol, ByteBuf bytes) {
    guard.recognised(protocol);
    if (awaited != null) {
      guard.refuse(
          KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              "this port speaks TLS (expected: a client that does, and knows its authority)"));
      return;
    }
    if (!guard.isCounted()) {
      guard.refuse(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "too many connections (expected: <= " + context.options().maxConnections() + ")"));
      return;
    }
    first = null;
    context.speaks(protocol);
    protocol.install(ctx.pipeline(), context);
    ctx.pipeline().addLast(ExceptionHandler.INSTANCE);
    ctx.fireChannelRead(bytes);
    if (!ctx.isRemoved()) {
      ctx.pipeline().remove(this);
    }
  }

  private void turnAway(ChannelHandlerContext ctx, ForeignProtocol stranger) {
    String spoken =
        awaited != null
            ? "TLS"
            : protocols.stream().map(WireProtocol::name).collect(Collectors.joining(", "));
    String what = stranger == ForeignProtocol.UNKNOWN ? "something else" : stranger.name();
    guard.refuse(
        stranger.answer(ctx.alloc(), "this port speaks " + spoken + " and was sent " + what));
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
