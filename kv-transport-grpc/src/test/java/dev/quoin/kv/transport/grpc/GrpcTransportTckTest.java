package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.tck.transport.TransportTck;
import java.util.Optional;

/** Runs the transport conformance kit on gRPC. */
final class GrpcTransportTckTest extends TransportTck {
  @Override
  protected ServerTransport server() {
    return GrpcTransport.server();
  }

  @Override
  protected ClientTransport newClient() {
    return GrpcTransport.client();
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return Optional.of(GrpcTransport.peer());
  }
}
