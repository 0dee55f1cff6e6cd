package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A client transport that can connect only to some nodes.
 *
 * @param reaches accepts the reachable endpoints
 */
record RestrictedTransport(ClientTransport delegate, Predicate<Endpoint> reaches)
    implements ClientTransport {
  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return reaches.test(endpoint)
        ? delegate.connect(endpoint, timeout)
        : CompletableFuture.failedFuture(
            KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + " is unreachable"));
  }

  @Override
  public void close() {
    delegate.close();
  }
}
