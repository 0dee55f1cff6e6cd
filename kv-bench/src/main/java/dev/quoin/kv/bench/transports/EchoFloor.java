package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * A plain Netty echo server in a separate process, which gives the baseline for a loopback round
 * trip.
 */
public final class EchoFloor implements LoadTarget, AutoCloseable {
  private final ServerProcess server;
  private final Connector connector;

  private EchoFloor(ServerProcess server) {
    this.server = server;
    this.connector = new TextConnector(new EchoFormat(), 1);
  }

  /** Starts the server, with its standard error in {@code log}, and waits until it listens. */
  public static EchoFloor start(String heap, Path log) throws IOException {
    return new EchoFloor(ServerProcess.start(heap, log, "netty-echo"));
  }

  @Override
  public CompletableFuture<LoadConnection> connect() {
    return connector.connect(server.endpoint("main"));
  }

  @Override
  public double cpuNanos() {
    return server.cpuNanos();
  }

  @Override
  public String toString() {
    return "echo";
  }

  @Override
  public void close() {
    connector.close();
    server.close();
  }
}
