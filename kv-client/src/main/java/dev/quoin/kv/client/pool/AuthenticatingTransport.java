package dev.quoin.kv.client.pool;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A transport that sends credentials, fetched again for each connection to allow rotation. */
public record AuthenticatingTransport(ClientTransport delegate, Supplier<Credentials> credentials)
    implements ClientTransport {
  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return delegate.connect(endpoint, timeout, credentials.get());
  }

  @Override
  public void close() {
    delegate.close();
  }
}
