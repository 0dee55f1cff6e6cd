package dev.quoin.kv.cli.logging;

import java.util.logging.LogManager;

/**
 * Keeps the log open while a node stops. The JDK's manager removes all handlers as soon as the
 * process receives a signal. The JDK creates this class by name.
 */
public final class LastingLogs extends LogManager {
  private volatile boolean isKept;

  static void keepHandlers() {
    if (getLogManager() instanceof LastingLogs manager) {
      manager.isKept = true;
    }
  }

  @Override
  public void reset() {
    if (!isKept) {
      super.reset();
    }
  }
}
