package dev.quoin.kv.spi.event;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Isolates Quoin from a listener that the application supplies. Anything the listener throws,
 * including a linkage error, is logged and suppressed, so it cannot fail a call, a sync or an
 * election. Thread-safe.
 */
public final class ListenerGuard {
  private final Object listener;
  private final AtomicLong failures = new AtomicLong();

  /** Creates a guard for one listener, whose class name appears in log messages. */
  public ListenerGuard(Object listener) {
    this.listener = listener;
  }

  /**
   * Runs a listener callback on the calling thread and suppresses anything it throws. To limit log
   * volume, only failures 1, 2, 4, 8 and so on are logged.
   */
  public void tell(Runnable event) {
    try {
      event.run();
    } catch (Throwable e) {
      // Other JVM languages throw checked exceptions without declaring them.
      long number = failures.incrementAndGet();
      if (Long.bitCount(number) == 1) {
        System.getLogger(ListenerGuard.class.getName())
            .log(
                System.Logger.Level.ERROR,
                "ignoring an exception from listener %s (failure %s)"
                    .formatted(listener.getClass().getName(), number),
                e);
      }
    }
  }
}
