package dev.quoin.kv.netty.server;

/** The user event fired when reading resumes; see {@link ConnectionContext#isPaused}. */
public enum ResumeEvent {
  INSTANCE
}
