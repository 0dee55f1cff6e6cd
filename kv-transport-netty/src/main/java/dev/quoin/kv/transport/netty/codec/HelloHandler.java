package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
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

/**
 * The server side of the handshake. Validates and authenticates a {@link Hello}, sends a {@link
 * Welcome}, and replaces itself with the frame handler.
 */
public final class HelloHandler extends ByteToMessageDecoder {
  private final ListenOptions options;
  private final int role;
  private final Function<Hello, CompletableFuture<Identity>> authenticator;
  private final Function<Hello, ChannelHandler> next;
  private boolean authenticating;

  /**
   * Creates a handler for one connection.
   *
   * @param role the role that the connecting side must have
   * @param authenticator returns a future of the client's identity, which fails if it is rejected
   * @param next returns the frame handler after a successful handshake
   */
  public HelloHandler(
      ListenOptions options,
      int role,
      Function<Hello, CompletableFuture<Identity>> authenticator,
      Function<Hello, ChannelHandler> next) {
    this.options = options;
    this.role = role;
    this.authenticator = authenticator;
    this.next = next;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    // Leave further input in the buffer while authentication is in progress.
    if (authenticating || !Handshake.isComplete(in)) {
      return;
    }
    Hello hello = Hello.read(in);
    check(hello);
    authenticating = true;
    CompletableFuture<Identity> found = authenticator.apply(hello);
    if (found.isDone() && !found.isCompletedExceptionally()) {
      welcome(ctx, hello);
      return;
    }
    var _ = found.whenComplete((identity, failure) -> onLoop(ctx, () -> end(ctx, hello, failure)));
  }

  private static void onLoop(ChannelHandlerContext ctx, Runnable task) {
    try {
      ctx.executor().execute(task);
    } catch (RejectedExecutionException e) {
      // The event loop has shut down.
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
          "the client supports protocol versions %s to %s, but this node supports only version %s"
              .formatted(hello.lowest(), hello.highest(), Hello.VERSION));
    }
    if (hello.role() != role) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          role == Hello.PEER
              ? "this port is for other nodes; connect to the client port"
              : "this port is for clients; connect to the peer port");
    }
    String localId = options.clusterId();
    boolean named = !hello.clusterId().isEmpty() || role == Hello.PEER;
    if (!localId.isEmpty() && named && !hello.clusterId().equals(localId)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "this node belongs to cluster '" + localId + "', not '" + hello.clusterId() + "'");
    }
    if (hello.maxFrameBytes() < Handshake.MAX_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "maximum frame size: %s bytes (expected: >= %s)"
              .formatted(hello.maxFrameBytes(), Handshake.MAX_BYTES));
    }
  }
}
