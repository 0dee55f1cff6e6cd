package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadTarget;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A server, accessed through one protocol.
 *
 * @param name the protocol, or the name of the echo baseline or of Redis
 */
public record ProtocolTarget(
    String name,
    String engine,
    String model,
    Connector connector,
    RunningServer server,
    Endpoint endpoint)
    implements LoadTarget, AutoCloseable {
  /** The placeholder for an engine or execution model that is not applicable. */
  static final String NONE = "—";

  /**
   * Starts a plain Netty echo server, the cluster benchmark's baseline for a round trip. The caller
   * must close it.
   */
  public static ProtocolTarget echo(String heap, Path log) throws IOException {
    ServerProcess server = ServerProcess.start(heap, log, "netty-echo");
    return new ProtocolTarget(
        "netty-echo",
        NONE,
        NONE,
        new TextConnector(new EchoFormat(), 1),
        server,
        server.endpoint("main"));
  }

  /** Labels a result that was measured on this target. */
  Result label(Result result, Operation operation, int connections) {
    return result.with(
        Map.of(
            Label.PROTOCOL,
            name,
            Label.ENGINE,
            engine,
            Label.MODEL,
            model,
            Label.OPERATION,
            operation.text(),
            Label.CONNECTIONS,
            connections));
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

  @Override
  public void close() {
    connector.close();
    server.close();
  }
}
