package dev.quoin.kv.transport.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.server.ListenerContext;
import dev.quoin.kv.netty.server.MemoryBudget;
import dev.quoin.kv.netty.server.WireProtocol;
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

/** One connection without a network: what is said is read at once, in the pieces it is said in. */
public final class Conversation implements AutoCloseable {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ConnectionContext context;
  private @Nullable Throwable escaped;

  /** Begins a conversation with a node. */
  public Conversation(WireProtocol protocol, RequestHandler handler) {
    this(protocol, handler, ListenOptions.DEFAULT_MAX_FRAME_BYTES);
  }

  /** Begins a conversation with a limit for requests. */
  public Conversation(WireProtocol protocol, RequestHandler handler, int maxFrameBytes) {
    channel.config().setAllocator(allocator);
    ListenOptions options =
        ListenOptions.at(new Endpoint("localhost", 0)).maxFrameBytes(maxFrameBytes);
    context =
        new ConnectionContext(
            channel,
            new ListenerContext(
                handler,
                options,
                Platform.system().clock(),
                "default",
                MemoryBudget.of(0, maxFrameBytes)));
    protocol.install(channel.pipeline(), context);
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                escaped = cause;
                ctx.close();
              }
            });
  }

  /** Returns the channel. */
  public EmbeddedChannel channel() {
    return channel;
  }

  /** Returns how many requests the connection says are under way. */
  public int inFlight() {
    return context.inFlight();
  }

  /** Returns what a handler threw, or null. */
  public @Nullable Throwable escaped() {
    return escaped;
  }

  /** Returns how much memory the connection has, with replies that were not heard. */
  public long bufferBytes() {
    return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
  }

  /** Says bytes, in one read; nobody hears them once the connection is closed. */
  public Conversation say(byte[] bytes) {
    if (!channel.isOpen()) {
      return this;
    }
    ByteBuf buffer = channel.alloc().buffer(Math.max(1, bytes.length));
    buffer.writeBytes(bytes);
    channel.writeInbound(buffer);
    return this;
  }

  /** Says text, of which each char is one byte. */
  public Conversation say(String text) {
    return say(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Closes the half of the connection that was spoken on. */
  public Conversation end() {
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    return this;
  }

  /** Returns what was answered since this was last asked, one char for each byte. */
  public String hear() {
    channel.runPendingTasks();
    StringBuilder heard = new StringBuilder();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      heard.append(out.toString(StandardCharsets.ISO_8859_1));
      out.release();
    }
    return heard.toString();
  }

  /** Says text and returns what is answered. */
  public String ask(String text) {
    return say(text).hear();
  }

  /** Returns whether the connection is still open. */
  public boolean isOpen() {
    channel.runPendingTasks();
    return channel.isOpen();
  }

  /** Ends the connection, and sees that it leaves no memory behind. */
  @Override
  public void close() {
    hear();
    channel.finishAndReleaseAll();
    assertThat(bufferBytes()).as("bytes of buffers that were not released").isZero();
  }
}
