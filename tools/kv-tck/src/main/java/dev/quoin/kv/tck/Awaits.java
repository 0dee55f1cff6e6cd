package dev.quoin.kv.tck;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Polls for a condition that depends on background work. The timeout is 30 seconds, or the number
 * of seconds in the system property {@code quoin.tck.patience}.
 */
public final class Awaits {
  /** A condition to wait for. */
  @FunctionalInterface
  public interface Condition {
    /** Returns whether the condition holds now. */
    boolean holds() throws Exception;
  }

  private static final int DEFAULT_SECONDS = 30;

  private Awaits() {}

  /** Returns the timeout for a condition, in seconds. */
  public static int patienceSeconds() {
    return Integer.getInteger("quoin.tck.patience", DEFAULT_SECONDS);
  }

  /** Waits until the condition holds, and throws {@link AssertionError} on timeout. */
  public static void until(Condition condition) throws Exception {
    until("the condition", condition);
  }

  /** Like {@link #until(Condition)}, but quotes {@code what} in the timeout message. */
  public static void until(String what, Condition condition) throws Exception {
    int seconds = patienceSeconds();
    long began = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(seconds)) {
        throw new AssertionError("timed out after " + seconds + " s waiting for: " + what);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }
}
