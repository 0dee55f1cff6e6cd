package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.transport.netty.codec.Handshake;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.HelloHandler;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;

/** The server side of the protocol between nodes: a handshake followed by one-way messages. */
final class PeerProtocol implements WireProtocol {
  private final PeerHandler handler;

  PeerProtocol(PeerHandler handler) {
    this.handler = handler;
  }

  @Override
  public String name() {
    return "peer";
  }

  @Override
  public Match recognise(ByteBuf firstBytes) {
    return Handshake.recognise(firstBytes);
  }

  @Override
  public void install(ChannelPipeline pipeline, ConnectionContext context) {
    pipeline.addLast(
        new HelloHandler(
            context.options(),
            Hello.PEER,
            hello -> authenticate(hello.node(), pipeline),
            hello -> {
              context.markEstablished();
              return new PeerServerHandler(context, hello.node(), handler);
            }));
  }

  private CompletableFuture<Identity> authenticate(String node, ChannelPipeline pipeline) {
    SslHandler tls = pipeline.get(SslHandler.class);
    X509Certificate presented = tls == null ? null : Tls.certificate(tls.engine().getSession());
    try {
      if (presented != null) {
        handler.authenticate(node, presented);
      }
      return CompletableFuture.completedFuture(Identity.NOBODY);
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
    ByteBuf out = allocator.buffer(128);
    Welcome.refusal(why).write(out);
    return out;
  }
}
