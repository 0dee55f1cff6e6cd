package dev.quoin.kv.client.pool;

import dev.quoin.kv.spi.internal.connect.ConnectSuppliers;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A transport that sends credentials, fetched again for each connection to allow rotation. */
public record AuthenticatingTransport(
    ClientTransport delegate, Supplier<Credentials> credentials, Scheduler scheduler)
    implements ClientTransport {
  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return ConnectSuppliers.get("credentials", credentials, scheduler, timeout)
        .thenCompose(found -> delegate.connect(endpoint, timeout, found));
  }

  @Override
  public void close() {
    delegate.close();
  }
}
