package dev.quoin.kv.netty.server;

/**
 * Goes through the pipeline of a connection, as a user event, when it is about to be closed though
 * answers may be owed: last words can still be said.
 */
public enum AbandonEvent {
  /** The one there needs to be. */
  INSTANCE
}
