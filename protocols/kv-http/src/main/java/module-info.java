/** The HTTP/1.1 transport of a node. Start at {@link dev.quoin.kv.http.HttpTransport}. */
module dev.quoin.kv.http {
  requires transitive dev.quoin.kv.spi;
  requires tools.jackson.core;
  requires dev.quoin.kv.listener;
  // Not used here. Keeps the native transport in the module graph of existing applications.
  requires dev.quoin.kv.transport.netty;
  requires dev.quoin.kv.internal;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;

  exports dev.quoin.kv.http;

  provides dev.quoin.kv.spi.transport.ServerTransportFactory with
      dev.quoin.kv.http.HttpServerTransportFactory;
}
