package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.transport.grpc.peer.GrpcPeerTransport;
import org.jspecify.annotations.Nullable;

/** Provides {@link GrpcTransport#peer} under the name {@code grpc}. */
public final class GrpcPeerTransportFactory implements PeerTransportFactory {
  private final GrpcOptions base;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public GrpcPeerTransportFactory() {
    this(GrpcOptions.defaults());
  }

  /**
   * Creates a factory whose transports have these options. TLS comes from the node's configuration.
   */
  public GrpcPeerTransportFactory(GrpcOptions options) {
    this.base = options;
  }

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public PeerTransport create(Platform platform) {
    return create(platform, null, HeapShare.WHOLE.heapBytes());
  }

  @Override
  public PeerTransport create(Platform platform, Tls tls) {
    return create(platform, tls, HeapShare.WHOLE.heapBytes());
  }

  @Override
  public PeerTransport create(Platform platform, @Nullable Tls tls, long memoryBytes) {
    if (tls == null && base.tls() != null) {
      throw Wiring.tlsNotConfigured(base, "quoin.cluster.peer.tls");
    }
    ProtobufVersion.check();
    return new GrpcPeerTransport(
        base.platform(Wiring.platform(base.platform(), platform)).tls(tls),
        new HeapShare(memoryBytes));
  }
}
