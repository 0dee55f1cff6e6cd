package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.wire.ConnectSuppliers;
import dev.quoin.kv.internal.wire.FallbackSupplier;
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
  public boolean carriesWriteAll() {
    return delegate.carriesWriteAll();
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return fetch(credentials, timeout)
        .thenCompose(first ->
            delegate
                .connect(endpoint, timeout, first)
                .exceptionallyCompose(failure -> loginAgain(endpoint, timeout, first, failure)));
  }

  /** Logs in once more if the credentials have changed, as a token can expire while connecting. */
  private CompletableFuture<Connection> loginAgain(
      Endpoint endpoint, Duration timeout, Credentials first, Throwable failure) {
    CompletableFuture<Connection> failed = CompletableFuture.failedFuture(failure);
    // A rejected fallback says nothing about the current credentials, so the call must be retried.
    Supplier<Credentials> current =
        credentials instanceof FallbackSupplier<Credentials> source ? source::current : credentials;
    return Futures.unwrap(failure) instanceof KvException e && e.code() == ErrorCode.UNAUTHENTICATED
        ? fetch(current, timeout)
            .thenCompose(
                next -> next.equals(first) ? failed : delegate.connect(endpoint, timeout, next))
        : failed;
  }

  private CompletableFuture<Credentials> fetch(Supplier<Credentials> supplier, Duration timeout) {
    return ConnectSuppliers.get("credentials", supplier, scheduler, timeout);
  }

  @Override
  public void close() {
    delegate.close();
  }
}
