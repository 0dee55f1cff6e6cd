package dev.quoin.kv.netty.text;

import dev.quoin.kv.netty.server.ConnectionContext;

/**
 * What a connection holds, told to its context as if it were one request: what was read and not
 * begun, and what is under way. Counted out only behind the replies, so that a listener that drains
 * closes no connection over them.
 */
final class HeldBytes {
  private final ConnectionContext context;
  private boolean counted;
  private int bytes;

  HeldBytes(ConnectionContext context) {
    this.context = context;
  }

  /** Something is under way. */
  void begin() {
    if (!counted) {
      counted = true;
      bytes = 0;
      context.accepted(0);
    }
  }

  /**
   * So much is held now; if nothing was begun, it is the beginning of a command, and not counted.
   */
  void update(int nowBytes) {
    if (counted && bytes != nowBytes) {
      context.accepted(nowBytes);
      context.answered(bytes);
      bytes = nowBytes;
    }
  }

  /** Nothing is under way any more. */
  void end() {
    if (counted) {
      counted = false;
      context.answered(bytes);
    }
  }
}
