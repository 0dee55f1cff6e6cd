package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.tck.transport.TransportTck;
import java.util.Optional;

/** Runs the transport conformance kit on the native protocol. */
final class NettyTransportTckTest extends TransportTck {
  @Override
  protected ServerTransport server() {
    return NettyTransport.server();
  }

  @Override
  protected ClientTransport newClient() {
    return NettyTransport.client();
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return Optional.of(NettyTransport.peer());
  }
}
