package dev.quoin.kv.core.session;

import dev.quoin.kv.KvException;

/**
 * Receives background events of sessions. Called on the thread that caused the event, so an
 * implementation must be fast and must not throw.
 */
public interface SessionListener {
  /** A listener that does nothing. */
  SessionListener NONE = new SessionListener() {};

  /** Called when an idle session has expired or was evicted. */
  default void expired(long session) {}

  /** Called when idle sessions could not be removed. The removal is retried later. */
  default void expiryFailed(KvException failure) {}
}
