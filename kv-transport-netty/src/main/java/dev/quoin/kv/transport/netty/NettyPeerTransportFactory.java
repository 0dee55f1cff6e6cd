package dev.quoin.kv.transport.netty;

import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Provides {@link NettyTransport#peer} under the name {@code netty}. */
public final class NettyPeerTransportFactory implements PeerTransportFactory {
  private final NettyOptions base;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public NettyPeerTransportFactory() {
    this(NettyOptions.defaults());
  }

  /**
   * Creates a factory whose transports have these options. TLS comes from the node's configuration.
   */
  public NettyPeerTransportFactory(NettyOptions options) {
    this.base = options;
  }

  @Override
  public String name() {
    return NettyTransport.NAME;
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
    return NettyTransport.peer(
        base.forNode(platform, Map.of()).tls(tls).build(), new HeapShare(memoryBytes));
  }
}
