package dev.quoin.kv.server.access;

import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The current keys that verify tokens. Implementations are thread-safe, except that {@link
 * #refresh} must not be called concurrently.
 */
interface KeySource {
  /** Returns the last keys that were loaded successfully. Does not block. */
  TokenKeys keys();

  /** Returns whether keys have been loaded at least once, even if the set was empty. */
  default boolean isLoaded() {
    return true;
  }

  /** Returns the time since a remote source last confirmed the keys. */
  default Duration age() {
    return Duration.ZERO;
  }

  /** Returns whether the keys are overdue, because their remote source fails. */
  default boolean isStale() {
    return false;
  }

  /** Returns the CAs that verify the server of the keys, or null if none are configured. */
  default @Nullable Tls tls() {
    return null;
  }

  /**
   * Reloads the keys, or starts to if that is due, and returns whether they have changed since the
   * previous call. Logs failures instead of throwing.
   */
  boolean refresh();

  /**
   * Returns a future that completes when the keys are recent enough to judge a token whose key is
   * not among those {@code tried}. Does not block.
   */
  default CompletableFuture<Void> catchUp(TokenKeys tried, @Nullable String keyId) {
    return CompletableFuture.completedFuture(null);
  }
}
