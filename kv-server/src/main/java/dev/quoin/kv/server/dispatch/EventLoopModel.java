package dev.quoin.kv.server.dispatch;

import java.time.Duration;

/**
 * Runs a request on the thread of the transport that read it: no hand-over, and no queue but the
 * operating system's. For engines that answer from memory and writes that wait for no device; what
 * blocks holds up every connection of that thread.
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
