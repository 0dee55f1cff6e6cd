package dev.quoin.kv.spi.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The client side of a transport, which opens connections to nodes and owns their I/O threads. All
 * connections of a client share one instance. Implementations must be thread-safe.
 */
public interface ClientTransport extends AutoCloseable {
  /** Returns the name of the transport, as given to {@code --transport}: lower case, no spaces. */
  String name();

  /**
   * Connects to a node and negotiates a protocol version. Does not block.
   *
   * @param timeout the time limit for both steps
   * @return a future for the connection. It fails with a {@link dev.quoin.kv.KvException} whose
   *     outcome is {@code NOT_APPLIED}: {@code UNAVAILABLE} if nothing listens at the endpoint,
   *     {@code UNSUPPORTED} with a clear message if the server uses another protocol, {@code
   *     DEADLINE_EXCEEDED} or {@code CLOSED}.
   */
  CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout);

  /**
   * Connects like {@link #connect(Endpoint, Duration)}, and authenticates with the given
   * credentials.
   *
   * @return a future for the connection. It may also fail with {@code UNAUTHENTICATED} if the node
   *     rejects the credentials, or {@code UNSUPPORTED} if this transport cannot send any.
   */
  default CompletableFuture<Connection> connect(
      Endpoint endpoint, Duration timeout, Credentials credentials) {
    return credentials.isNone()
        ? connect(endpoint, timeout)
        : CompletableFuture.failedFuture(
            KvException.notApplied(
                ErrorCode.UNSUPPORTED, "transport " + name() + " does not support authentication"));
  }

  /**
   * Returns whether the connections carry {@link dev.quoin.kv.spi.message.Request.WriteAll}.
   * Otherwise, as by default, the client sends each put and delete by itself.
   */
  default boolean carriesWriteAll() {
    return false;
  }

  /**
   * Closes all connections, fails calls in flight with {@code CLOSED}, and waits for the
   * transport's threads to exit. Idempotent.
   */
  @Override
  void close();
}
