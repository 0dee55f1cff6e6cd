package dev.quoin.kv.netty.text;

/** Goes through the pipeline of a connection, as a user event, when its dialect has news. */
public enum NewsEvent {
  /** The one there needs to be. */
  INSTANCE
}
