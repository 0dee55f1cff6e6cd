package dev.quoin.kv.recipes;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The waits of a background loop, which closing the loop ends. One thread at a time may pause. */
final class Pauses {
  private static final Duration FIRST = Duration.ofMillis(100);
  private static final int MAX_DOUBLINGS = 5;

  private final Platform platform;
  private volatile boolean isClosed;
  private volatile CompletableFuture<Boolean> current = CompletableFuture.completedFuture(true);

  Pauses(Platform platform) {
    this.platform = platform;
  }

  /**
   * Waits longer with each consecutive failure, and for a random time, so that processes differ.
   */
  void afterFailures(int failures) {
    long half = FIRST.toNanos() << Math.min(failures - 1, MAX_DOUBLINGS) >> 1;
    pause(Duration.ofNanos(half + Math.floorMod(platform.random().nextLong(), half)));
  }

  void pause(Duration time) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    current = over;
    if (!isClosed) {
      try {
        await(platform, over, time);
      } catch (InterruptedException e) {
        // Only the scheduler interrupts a loop that pauses, when it shuts down.
        close();
      }
    }
  }

  /** Waits for a future, and completes it with false after {@code time}. */
  static void await(Platform platform, CompletableFuture<Boolean> event, Duration time)
      throws InterruptedException {
    Scheduler.Cancellable timer = platform.scheduler().schedule(() -> event.complete(false), time);
    try {
      platform.scheduler().await(event);
    } finally {
      timer.cancel();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
    current.complete(false);
  }
}
