package dev.quoin.kv.client;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A transport whose connections tell the node who calls.
 *
 * @param wire makes them
 * @param credentials is asked for each, so that a password can change
 */
record AuthenticatingTransport(ClientTransport wire, Supplier<Credentials> credentials)
    implements ClientTransport {
  @Override
  public String name() {
    return wire.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return wire.connect(endpoint, timeout, credentials.get());
  }

  @Override
  public void close() {
    wire.close();
  }
}
