package dev.quoin.kv.netty.server;

/** The user event fired on every connection when the listener starts draining. */
public enum DrainEvent {
  INSTANCE
}
