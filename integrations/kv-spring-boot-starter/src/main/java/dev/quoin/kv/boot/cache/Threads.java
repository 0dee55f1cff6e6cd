package dev.quoin.kv.boot.cache;

import dev.quoin.kv.spi.runtime.Platform;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Decides on which thread the work of a cache runs. */
final class Threads {
  private static final Semaphore WORKERS = new Semaphore(256);

  /** Compares names, because Reactor is optional and Netty is often shaded. */
  private static final ClassValue<Boolean> IS_EVENT_LOOP =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.getName().equals("reactor.core.scheduler.NonBlocking")
              || type.getName().endsWith(".util.concurrent.FastThreadLocalThread")
              || Stream.concat(
                      Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                  .anyMatch(this::get);
        }
      };

  private Threads() {}

  /** Returns whether the current thread is one of Reactor's or Netty's that must not block. */
  static boolean isEventLoop() {
    return IS_EVENT_LOOP.get(Thread.currentThread().getClass());
  }

  /**
   * Takes a continuation off the store's callback thread, on which all misses would otherwise run
   * their methods in turn. If all workers are busy, it runs there anyway: a queue would deadlock
   * methods that wait for other cached methods.
   */
  static void handOff(Runnable continuation) {
    if (!WORKERS.tryAcquire()) {
      continuation.run();
      return;
    }
    Platform.system()
        .scheduler()
        .execute(() -> {
          try {
            continuation.run();
          } finally {
            WORKERS.release();
          }
        });
  }
}
