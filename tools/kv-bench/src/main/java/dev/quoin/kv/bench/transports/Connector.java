package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.concurrent.CompletableFuture;

/** A minimal benchmark client for one protocol. Thread-safe; owns its threads. */
interface Connector extends AutoCloseable {
  /** Opens a connection without blocking. The future completes when it is ready for requests. */
  CompletableFuture<LoadConnection> connect(Endpoint endpoint);

  @Override
  void close();
}
