package dev.quoin.kv.listener.text;

import dev.quoin.kv.listener.server.ConnectionContext;

/**
 * Reports the running and pipelined commands of a text connection to its context as a single
 * in-flight request. That request ends only after the replies are written, so a draining listener
 * does not close the connection too early.
 */
final class InFlightBytes {
  private final ConnectionContext context;
  private boolean counted;
  private int bytes;

  InFlightBytes(ConnectionContext context) {
    this.context = context;
  }

  /** Records that a command has started. */
  void begin() {
    if (!counted) {
      counted = true;
      bytes = 0;
      context.requestStarted(0);
    }
  }

  /** Updates the byte count. Has no effect unless a command has started. */
  void update(int nowBytes) {
    if (counted && bytes != nowBytes) {
      context.requestStarted(nowBytes);
      context.requestCompleted(bytes);
      bytes = nowBytes;
    }
  }

  /** Records that no command is running. */
  void end() {
    if (counted) {
      counted = false;
      context.requestCompleted(bytes);
    }
  }
}
