package dev.quoin.kv.spi.internal.cache;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What a near cache needs of a client's keyspace. Its calls have the keyspace's timeout. */
public interface RemoteKeyspace {
  Platform platform();

  /** Executes a request, and blocks until it has a response. */
  Response execute(Request request);

  /** Executes a request without blocking. */
  CompletableFuture<Response> send(Request request, Duration timeout);

  /**
   * Passes every write of this client, in any keyspace, to a listener just before the writer learns
   * of its result or failure. The listener must not block.
   *
   * @return a task that removes the listener
   */
  Runnable onWrite(Consumer<Request> listener);
}
