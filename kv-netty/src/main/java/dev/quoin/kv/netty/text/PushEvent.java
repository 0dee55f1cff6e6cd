package dev.quoin.kv.netty.text;

/** The user event fired when a connection's {@link Dialect} may have a push message to write. */
public enum PushEvent {
  INSTANCE
}
