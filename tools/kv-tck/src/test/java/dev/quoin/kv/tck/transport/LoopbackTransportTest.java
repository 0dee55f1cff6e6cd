package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.util.Optional;

class LoopbackTransportTest extends TransportTck {
  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());

  @Override
  protected ServerTransport server() {
    return network.server();
  }

  @Override
  protected ClientTransport newClient() {
    return network.client();
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return Optional.of(network.peer());
  }

  @Override
  protected boolean isOnSockets() {
    return false;
  }

  @Override
  protected SilentEndpoint silent() {
    return new SilentEndpoint(network.silent(), () -> {});
  }
}
