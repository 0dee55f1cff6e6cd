package dev.quoin.kv.spi.transport;

import java.time.Duration;

/** A bound server socket and the connections it has accepted. Thread-safe. */
public interface Listener extends AutoCloseable {
  /** Returns the bound endpoint, with the actual port if port 0 was requested. */
  Endpoint endpoint();

  /** Returns the number of open connections. */
  int connections();

  /**
   * Shuts down gracefully: stops accepting connections, notifies clients to send no more calls,
   * waits up to {@code timeout} for calls in flight, and then closes.
   *
   * @return whether all calls in flight finished in time
   */
  boolean drain(Duration timeout);

  /** Closes all connections at once and waits for the port to be free. Idempotent. */
  @Override
  void close();
}
