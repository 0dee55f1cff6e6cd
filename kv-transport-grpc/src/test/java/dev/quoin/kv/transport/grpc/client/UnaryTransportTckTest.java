package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.tck.transport.TransportTck;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** Runs the transport conformance kit with one RPC per call, as older clients and nodes do. */
@Tag("integration")
final class UnaryTransportTckTest extends TransportTck {
  @Override
  protected ServerTransport server() {
    return GrpcTransport.server();
  }

  @Override
  protected ClientTransport newClient() {
    return GrpcTransport.unaryClient(GrpcOptions.defaults());
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return Optional.empty();
  }
}
