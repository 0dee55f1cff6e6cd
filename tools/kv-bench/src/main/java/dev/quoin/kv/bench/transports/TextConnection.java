package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.transports.Format.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link TextConnector}. Its state is confined to its event loop. */
final class TextConnection extends ByteToMessageDecoder implements LoadConnection {
  private static final int FRAMING_BYTES = 64;

  private final Format format;
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable Batches batches;

  TextConnection(Format format) {
    this.format = format;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public CompletableFuture<Void> run(Load load) {
    ChannelHandlerContext ctx = context;
    if (ctx == null) {
      throw new IllegalStateException("not connected");
    }
    Batches current = new Batches(load, (loop, requests) -> send(ctx, load, requests));
    ctx.executor()
        .execute(() -> {
          batches = current;
          var _ = current.start();
          if (!ctx.channel().isActive()) {
            current.fail("the connection was closed");
          }
        });
    return current.finished();
  }

  private void send(ChannelHandlerContext ctx, Load load, int requests) {
    Payload payload = load.payload();
    ByteBuf out = ctx.alloc().directBuffer(requests * (payload.valueLength() + FRAMING_BYTES));
    for (int i = 0; i < requests; i++) {
      int key = load.nextKey();
      format.write(out, load.operation(), payload.key(key), payload.value(key));
    }
    var _ = ctx.writeAndFlush(out, ctx.voidPromise());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    Batches current = batches;
    while (current != null && current.inFlight() > 0 && in.isReadable()) {
      Load load = current.load();
      Reply reply = format.read(in, load.operation(), load.payload().valueLength());
      if (reply == null) {
        return;
      }
      current.ended(reply.problem());
    }
    if (in.isReadable()) {
      throw new IllegalStateException("the server sent more responses than there were requests");
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    if (batches != null) {
      batches.fail("the connection was closed");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (batches != null) {
      batches.fail(cause.toString());
    }
    var _ = ctx.close();
  }

  @Override
  public void close() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      var _ = ctx.close();
    }
  }
}
