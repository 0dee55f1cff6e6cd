package dev.quoin.kv.spi.transport;

import java.time.Duration;

/** Somebody who listens. Thread-safe. */
public interface Listener extends AutoCloseable {
  /** Returns where, with the port that was chosen. */
  Endpoint endpoint();

  /** Returns how many connections there are. */
  int connections();

  /**
   * Takes no more connections, tells those there are to make no more calls, lets what is under way
   * be answered, and closes. Blocks for at most {@code timeout}.
   *
   * @return whether everything under way was answered in time
   */
  boolean drain(Duration timeout);

  /** Closes everything at once; returns when the port is free. May be called twice. */
  @Override
  void close();
}
