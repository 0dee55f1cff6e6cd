package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;

/** Provides {@link GrpcTransport#peer} with the default options under the name {@code grpc}. */
public final class GrpcPeerTransportFactory implements PeerTransportFactory {
  /** Creates the factory. Called by {@link java.util.ServiceLoader}. */
  public GrpcPeerTransportFactory() {}

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public PeerTransport create(Platform platform) {
    return GrpcTransport.peer(GrpcOptions.defaults().platform(platform));
  }

  @Override
  public PeerTransport create(Platform platform, Tls tls) {
    return GrpcTransport.peer(GrpcOptions.defaults().platform(platform).tls(tls));
  }
}
