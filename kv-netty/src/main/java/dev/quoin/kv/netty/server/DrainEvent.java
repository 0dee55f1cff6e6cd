package dev.quoin.kv.netty.server;

/** Goes through the pipeline of each connection, as a user event, when the listener drains. */
public enum DrainEvent {
  /** The one there needs to be. */
  INSTANCE
}
