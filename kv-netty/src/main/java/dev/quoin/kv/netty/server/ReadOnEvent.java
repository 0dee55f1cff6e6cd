package dev.quoin.kv.netty.server;

/**
 * Goes through the pipeline of a connection, as a user event, when {@link
 * ConnectionContext#isPaused} has turned false again.
 */
public enum ReadOnEvent {
  /** The one there needs to be. */
  INSTANCE
}
