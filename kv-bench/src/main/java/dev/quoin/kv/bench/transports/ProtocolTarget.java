package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadTarget;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A server, accessed through one protocol.
 *
 * @param name the protocol, or the name of an echo baseline or of Redis
 * @param operations the operations to measure
 */
record ProtocolTarget(
    String name,
    String engine,
    String model,
    List<Operation> operations,
    Connector connector,
    RunningServer server,
    Endpoint endpoint)
    implements LoadTarget {
  /** The placeholder for an engine or execution model that is not applicable. */
  static final String NONE = "—";

  Cell.Key key(Operation operation, int connections, int pipeline) {
    return new Cell.Key(name, engine, model, operation, connections, pipeline);
  }

  @Override
  public CompletableFuture<LoadConnection> connect() {
    return connector.connect(endpoint);
  }

  @Override
  public double cpuNanos() throws IOException {
    return server.cpuNanos();
  }

  @Override
  public String toString() {
    return name + " at " + endpoint;
  }
}
