package dev.quoin.kv.listener.server;

/** The user events that are fired through the pipeline of a server connection. */
public enum ConnectionEvent {
  /** Reading has resumed; see {@link ConnectionMemory#isPaused}. */
  RESUME,
  /** The listener has started draining. */
  DRAIN,
  /** The connection is about to close, perhaps mid-request. Handlers may send a final response. */
  FORCE_CLOSE,
  /** The protocol may have a push message to write. */
  PUSH
}
