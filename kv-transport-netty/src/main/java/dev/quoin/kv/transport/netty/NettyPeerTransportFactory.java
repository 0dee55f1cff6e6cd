package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;

/** Provides {@link NettyTransport#peer}, with default options, under the name {@code netty}. */
public final class NettyPeerTransportFactory implements PeerTransportFactory {
  /** Creates the factory; called by {@link java.util.ServiceLoader}. */
  public NettyPeerTransportFactory() {}

  @Override
  public String name() {
    return NettyTransport.NAME;
  }

  @Override
  public PeerTransport create(Platform platform) {
    return NettyTransport.peer(NettyOptions.builder().platform(platform).build());
  }

  @Override
  public PeerTransport create(Platform platform, Tls tls) {
    return NettyTransport.peer(NettyOptions.builder().platform(platform).tls(tls).build());
  }
}
