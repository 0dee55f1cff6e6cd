package dev.quoin.kv.testkit;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The transports of a {@link TestCluster}.
 *
 * @param server creates server transports
 * @param client creates client transports
 * @param peers creates the transports between nodes
 * @param freePort returns an unused port
 */
record Transports(
    ServerTransportFactory server,
    Supplier<ClientTransport> client,
    PeerTransportFactory peers,
    IntSupplier freePort) {
  static final String HOST = "localhost";

  /** Returns transports on a new in-process network. */
  static Transports loopback() {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    AtomicInteger ports = new AtomicInteger();
    return new Transports(
        new LoopbackServerFactory(network),
        network::client,
        new LoopbackPeerFactory(network),
        () -> ports.incrementAndGet());
  }

  /** Returns transports that use real ports. */
  static Transports sockets(
      ServerTransportFactory server, Supplier<ClientTransport> client, PeerTransportFactory peers) {
    return new Transports(server, client, peers, () -> FreePorts.next(1));
  }

  Endpoint newEndpoint() {
    return new Endpoint(HOST, freePort.getAsInt());
  }

  private record LoopbackServerFactory(LoopbackTransport network)
      implements ServerTransportFactory {
    @Override
    public String name() {
      return LoopbackTransport.NAME;
    }

    @Override
    public ServerTransport create(Platform platform, Map<String, String> settings) {
      return network.server();
    }
  }

  private record LoopbackPeerFactory(LoopbackTransport network) implements PeerTransportFactory {
    @Override
    public String name() {
      return LoopbackTransport.NAME;
    }

    @Override
    public PeerTransport create(Platform platform) {
      return network.peer();
    }
  }
}
