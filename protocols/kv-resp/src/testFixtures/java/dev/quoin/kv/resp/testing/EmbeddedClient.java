package dev.quoin.kv.resp.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A client connection on an embedded channel. Each {@code send} is one read on the server. */
public final class EmbeddedClient implements AutoCloseable {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ConnectionContext context;
  private @Nullable Throwable uncaught;

  public EmbeddedClient(WireProtocol protocol, RequestHandler handler) {
    this(protocol, handler, ListenOptions.DEFAULT_MAX_FRAME_BYTES);
  }

  public EmbeddedClient(WireProtocol protocol, RequestHandler handler, int maxFrameBytes) {
    this(protocol, handler, maxFrameBytes, Platform.system().clock());
  }

  public EmbeddedClient(
      WireProtocol protocol, RequestHandler handler, int maxFrameBytes, Clock clock) {
    channel.config().setAllocator(allocator);
    ListenOptions options =
        ListenOptions.at(new Endpoint("localhost", 0)).maxFrameBytes(maxFrameBytes);
    context =
        new ConnectionContext(
            channel,
            new ListenerContext(
                handler, options, clock, "default", MemoryBudget.of(0, maxFrameBytes)));
    protocol.install(channel.pipeline(), context);
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                uncaught = cause;
                var _ = ctx.close();
              }
            });
  }

  /** Opens a RESP connection with the default settings. */
  public static EmbeddedClient resp(RequestHandler handler) {
    return new EmbeddedClient(
        new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT), handler);
  }

  public EmbeddedChannel channel() {
    return channel;
  }

  /** Returns the number of in-flight requests. */
  public int inFlight() {
    return context.inFlight();
  }

  /** Returns the exception that reached the end of the pipeline, or null. */
  public @Nullable Throwable uncaught() {
    return uncaught;
  }

  /** Returns the size of the connection's buffers, including unread replies. */
  public long bufferBytes() {
    return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
  }

  /** Sends the bytes, or drops them if the connection is closed. */
  public EmbeddedClient send(byte[] bytes) {
    if (!channel.isOpen()) {
      return this;
    }
    ByteBuf buffer = channel.alloc().buffer(Math.max(1, bytes.length));
    buffer.writeBytes(bytes);
    channel.writeInbound(buffer);
    return this;
  }

  /** Sends text as ISO 8859-1. */
  public EmbeddedClient send(String text) {
    return send(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Shuts down the client's output. */
  public EmbeddedClient halfClose() {
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    return this;
  }

  /** Returns the output since the previous call, as ISO 8859-1. */
  public String receive() {
    channel.runPendingTasks();
    StringBuilder received = new StringBuilder();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      received.append(out.toString(StandardCharsets.ISO_8859_1));
      out.release();
    }
    return received.toString();
  }

  /** Sends text and returns the replies. */
  public String ask(String text) {
    return send(text).receive();
  }

  public boolean isOpen() {
    channel.runPendingTasks();
    return channel.isOpen();
  }

  /** Closes the connection, and asserts that all its buffers were released. */
  @Override
  public void close() {
    receive();
    channel.finishAndReleaseAll();
    assertThat(bufferBytes()).as("bytes of buffers that were not released").isZero();
  }
}
