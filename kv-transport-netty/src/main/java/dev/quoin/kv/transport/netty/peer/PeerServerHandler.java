package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import io.netty.buffer.ByteBuf;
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
      ByteBuf pong = ctx.alloc().ioBuffer(Frame.LENGTH_BYTES + Frame.HEAD_BYTES);
      FrameWriter out = new FrameWriter();
      out.begin(pong, Frame.HEAD_BYTES, Frame.PONG, 0, frame.id());
      out.end();
      ctx.write(pong);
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
    ByteBuf finalMessage = ctx.alloc().buffer(128);
    FrameWriter out = new FrameWriter();
    out.begin(finalMessage, Integer.MAX_VALUE, Frame.GO_AWAY, 0, 0);
    out.varInt(why.code().number());
    out.text(String.valueOf(why.getMessage()));
    out.end();
    context.close(finalMessage);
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
