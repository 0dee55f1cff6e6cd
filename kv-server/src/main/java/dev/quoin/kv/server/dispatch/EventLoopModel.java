package dev.quoin.kv.server.dispatch;

import java.time.Duration;

/**
 * Runs each request on the transport thread that read it, with no handoff and no queue other than
 * the socket buffer. Suits requests that never block: one that does stalls every connection of its
 * thread.
 */
final class EventLoopModel implements ExecutionModel {
  static final String NAME = "event-loop";

  private volatile boolean closed;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean execute(Runnable task) {
    if (closed) {
      return false;
    }
    task.run();
    return true;
  }

  @Override
  public int waiting() {
    return 0;
  }

  @Override
  public boolean close(Duration timeout) {
    closed = true;
    return true;
  }
}
