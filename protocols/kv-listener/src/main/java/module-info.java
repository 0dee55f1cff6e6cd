/** Internal support for the transports that run on Netty. Has no public API. */
@SuppressWarnings("module") // The targets of the exports are compiled after this module.
module dev.quoin.kv.listener {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.unix.common;
  requires jdk.net;
  // Only the json package needs Jackson, and clients do not use that package.
  requires static tools.jackson.core;

  exports dev.quoin.kv.listener.json to
      dev.quoin.kv.http,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.listener.loop to
      dev.quoin.kv.http,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.listener.server to
      dev.quoin.kv.http,
      dev.quoin.kv.resp,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.listener.text to
      dev.quoin.kv.http,
      dev.quoin.kv.resp,
      dev.quoin.kv.transport.netty;
}
