package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.NodeProbe;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The HTTP/1.1 protocol. It has a dedicated port, so every connection is treated as HTTP. */
final class HttpProtocol implements WireProtocol {
  private final HttpOptions options;
  private final Clock clock;
  private final Routes routes;

  HttpProtocol(HttpOptions options, NodeProbe node) {
    this.options = options;
    this.clock = options.platform().clock();
    this.routes = new Routes(node);
  }

  @Override
  public String name() {
    return HttpTransport.NAME;
  }

  @Override
  public Match recognise(ByteBuf firstBytes) {
    return Match.YES;
  }

  @Override
  public void install(ChannelPipeline pipeline, ConnectionContext context) {
    OriginGuard originGuard =
        OriginGuard.at(
            pipeline.channel().localAddress(),
            context.options().endpoint().host(),
            options.hosts());
    HttpExchange exchange =
        new HttpExchange(routes, originGuard, options.timeout(), options.platform(), context);
    // This timeout is only an upper bound; each request sets its own deadline.
    pipeline.addLast(
        new TextConnection(new HttpDialect(exchange, context), context, HttpCall.MAX_TIMEOUT));
  }

  /** Encodes a connection-level error. A timeout here means a slow request, so it maps to 408. */
  @Override
  public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
    HttpReply reply =
        why.code() == ErrorCode.DEADLINE_EXCEEDED
            ? Problem.of(HttpResponseStatus.REQUEST_TIMEOUT, why)
            : Problem.of(why);
    ByteBuf out = allocator.buffer();
    reply.with("Connection", "close").writeTo(out, true, clock.wallMillis());
    return out;
  }
}
