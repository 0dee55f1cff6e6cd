package dev.quoin.kv.internal.call;

/** The room that one call holds, or waits for, until its result has been consumed. Thread-safe. */
public interface ResultRoom {
  /** Frees the room for good, or ends the wait for it. May start other calls. Idempotent. */
  void release();
}
