package dev.quoin.kv.internal.store;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests of one snapshot, which a client renews while it is open. Thread-safe. */
public interface SnapshotRequests {
  /**
   * Executes a request, and blocks until it has a response or the time is up. An interrupt must not
   * keep a snapshot from being closed.
   */
  Response execute(Request request, Duration timeout);

  /** Runs the function of {@code Kv.read}, which may open further snapshots. */
  default <T extends @Nullable Object> T inRead(Supplier<T> function) {
    return function.get();
  }

  /** Called when the view has been closed. */
  default void ended() {}
}
