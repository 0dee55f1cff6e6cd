package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Lane;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.transports.Format.Answer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link TextWire}. Its fields belong to its event loop. */
final class TextLane extends ByteToMessageDecoder implements Lane {
  private static final int FRAMING_BYTES = 64;

  private final Format format;
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable Batches batches;

  TextLane(Format format) {
    this.format = format;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext its) {
    context = its;
  }

  @Override
  public CompletableFuture<Void> run(Load load) {
    ChannelHandlerContext its = context;
    if (its == null) {
      throw new IllegalStateException("not connected");
    }
    Batches ours = new Batches(load, requests -> send(its, load, requests));
    its.executor()
        .execute(
            () -> {
              batches = ours;
              ours.next();
              if (!its.channel().isActive()) {
                ours.fail("the connection was closed");
              }
            });
    return ours.over();
  }

  private void send(ChannelHandlerContext its, Load load, int requests) {
    Payload payload = load.payload();
    ByteBuf out = its.alloc().directBuffer(requests * (payload.valueLength() + FRAMING_BYTES));
    for (int i = 0; i < requests; i++) {
      int key = load.nextKey();
      format.write(out, load.operation(), payload.key(key), payload.value(key));
    }
    var unused = its.writeAndFlush(out, its.voidPromise());
  }

  @Override
  protected void decode(ChannelHandlerContext its, ByteBuf in, List<Object> out) {
    Batches ours = batches;
    while (ours != null && ours.inFlight() > 0 && in.isReadable()) {
      Load load = ours.load();
      Answer answer = format.read(in, load.operation(), load.payload().valueLength());
      if (answer == null) {
        return;
      }
      ours.ended(answer.problem());
    }
    if (in.isReadable()) {
      throw new IllegalStateException("more answers than requests");
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext its) throws Exception {
    super.channelInactive(its);
    if (batches != null) {
      batches.fail("the connection was closed");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext its, Throwable cause) {
    if (batches != null) {
      batches.fail(cause.toString());
    }
    var unused = its.close();
  }

  @Override
  public void close() {
    ChannelHandlerContext its = context;
    if (its != null) {
      var unused = its.close();
    }
  }
}
