package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Receives the messages of one link from another node. Not thread-safe: runs on the event loop. */
final class PeerServerHandler extends FrameHandler {
  private static final Logger LOG = System.getLogger(PeerServerHandler.class.getName());

  private final ConnectionContext context;
  private final String node;
  private final PeerHandler handler;

  PeerServerHandler(ConnectionContext context, String node, PeerHandler handler) {
    super(context.options().maxFrameBytes());
    this.context = context;
    this.node = node;
    this.handler = handler;
  }

  @Override
  protected void frame(ChannelHandlerContext ctx, FrameReader frame) {
    frame.flags(0);
    if (frame.kind() == Frame.PEER) {
      received(frame.fixedLong(), frame.rest());
    } else if (frame.kind() == Frame.PING) {
      frame.expectEnd();
      ctx.write(Frame.empty(ctx.alloc(), Frame.PONG, frame.id()));
    } else {
      throw Frame.malformed("unexpected kind " + frame.kind() + " (expected: 6 ping or 9 peer)");
    }
  }

  private void received(long group, Bytes payload) {
    try {
      handler.received(node, group, payload);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "failed to handle a message from node " + node, e);
    }
  }

  @Override
  protected void batchEnded(ChannelHandlerContext ctx) {
    ctx.flush();
  }

  @Override
  protected void broken(ChannelHandlerContext ctx, KvException why) {
    LOG.log(Level.WARNING, "closing the link from node " + node + ": " + why.getMessage());
    context.close(goAway(ctx, why));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      ctx.close();
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }
}
