package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.ListenOptions;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The listening end of the handshake: reads a {@link Hello} and makes room for what follows. */
public final class HelloHandler extends ByteToMessageDecoder {
  private final ListenOptions options;
  private final int role;
  private final Function<Hello, CompletableFuture<Identity>> entrance;
  private final Function<Hello, ChannelHandler> next;
  private boolean asked;

  /**
   * Makes a handler for one connection.
   *
   * @param role the role that whoever connects must have
   * @param entrance finds out who it is, or fails with why he is not let in
   * @param next returns the handler of the frames after a hello that is welcome
   */
  public HelloHandler(
      ListenOptions options,
      int role,
      Function<Hello, CompletableFuture<Identity>> entrance,
      Function<Hello, ChannelHandler> next) {
    this.options = options;
    this.role = role;
    this.entrance = entrance;
    this.next = next;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    // Whoever is asked who he is has nothing to say before he is welcome.
    if (asked || !Handshake.isWhole(in)) {
      return;
    }
    Hello hello = Hello.read(in);
    check(hello);
    asked = true;
    CompletableFuture<Identity> found = entrance.apply(hello);
    if (found.isDone() && !found.isCompletedExceptionally()) {
      welcome(ctx, hello);
      return;
    }
    var unused = found.whenComplete((who, failure) -> onLoop(ctx, () -> end(ctx, hello, failure)));
  }

  private static void onLoop(ChannelHandlerContext ctx, Runnable task) {
    try {
      ctx.executor().execute(task);
    } catch (RejectedExecutionException e) {
      // The event loop has ended, and with it this connection.
      ctx.close();
    }
  }

  private void end(ChannelHandlerContext ctx, Hello hello, @Nullable Throwable failure) {
    if (ctx.isRemoved()) {
      return;
    }
    if (failure == null) {
      welcome(ctx, hello);
    } else {
      ctx.fireExceptionCaught(Futures.unwrap(failure));
    }
  }

  private void welcome(ChannelHandlerContext ctx, Hello hello) {
    ByteBuf welcome = ctx.alloc().ioBuffer(64);
    Welcome.of(options.maxFrameBytes(), options.clusterId()).write(welcome);
    ctx.writeAndFlush(welcome);
    ctx.pipeline().addAfter(ctx.name(), null, next.apply(hello));
    ctx.pipeline().remove(this);
  }

  private void check(Hello hello) {
    if (hello.lowest() > Hello.VERSION || hello.highest() < Hello.VERSION) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "protocol versions %s to %s (expected: %s, which is what this node speaks)"
              .formatted(hello.lowest(), hello.highest(), Hello.VERSION));
    }
    if (hello.role() != role) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          role == Hello.PEER
              ? "this port is for other nodes (expected: the port for clients)"
              : "this port is for clients (expected: the port for other nodes)");
    }
    String ours = options.clusterId();
    boolean named = !hello.clusterId().isEmpty() || role == Hello.PEER;
    if (!ours.isEmpty() && named && !hello.clusterId().equals(ours)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cluster: '" + hello.clusterId() + "' (expected: '" + ours + "', as this node's)");
    }
    if (hello.maxFrameBytes() < Handshake.MAX_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "longest frame: %s bytes (expected: >= %s)"
              .formatted(hello.maxFrameBytes(), Handshake.MAX_BYTES));
    }
  }
}
