package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.spi.transport.Endpoint;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.util.concurrent.CompletableFuture;

/** A minimal Netty client for one {@link Format}. */
final class TextConnector implements Connector {
  private static final int CONNECT_MILLIS = 10_000;

  private final Format format;
  private final EventLoops loops;

  TextConnector(Format format, int threads) {
    this.format = format;
    this.loops = new EventLoops("bench-text", threads);
  }

  @Override
  public CompletableFuture<LoadConnection> connect(Endpoint endpoint) {
    CompletableFuture<LoadConnection> connected = new CompletableFuture<>();
    TextConnection connection = new TextConnection(format);
    ChannelFuture connecting =
        new Bootstrap()
            .group(loops.group())
            .channel(loops.socket())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(connection)
            .connect(endpoint.host(), endpoint.port());
    var _ =
        connecting.addListener(end -> {
          if (end.isSuccess()) {
            connected.complete(connection);
          } else {
            connected.completeExceptionally(end.cause());
          }
        });
    return connected;
  }

  @Override
  public void close() {
    loops.close();
  }
}
