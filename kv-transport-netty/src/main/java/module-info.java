/**
 * The native protocol, RESP and JSON lines on Netty. Start at {@link
 * dev.quoin.kv.transport.netty.NettyTransport}.
 */
module dev.quoin.kv.transport.netty {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.listener;
  requires dev.quoin.kv.resp;
  requires dev.quoin.kv.internal;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  // Only the server side of JSON lines needs Jackson.
  requires static com.google.errorprone.annotations;
  requires static tools.jackson.core;
  requires static com.google.guice;

  exports dev.quoin.kv.transport.netty;

  provides dev.quoin.kv.spi.transport.ServerTransportFactory with
      dev.quoin.kv.transport.netty.NettyServerTransportFactory;
  provides dev.quoin.kv.spi.transport.PeerTransportFactory with
      dev.quoin.kv.transport.netty.NettyPeerTransportFactory;
}
