package dev.quoin.kv.netty.server;

/**
 * The user event fired just before a connection is closed with requests possibly still in flight.
 * It lets handlers send a final response.
 */
public enum ForceCloseEvent {
  INSTANCE
}
