package dev.quoin.kv.tck;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for a condition that background work brings about: up to 30 seconds, or {@code
 * -Dquoin.tck.timeout=…} of them.
 */
public final class Awaits {
  /** A condition. */
  @FunctionalInterface
  public interface Condition {
    /** Returns whether it holds now. */
    boolean holds() throws Exception;
  }

  private static final int USUAL_SECONDS = 30;

  private Awaits() {}

  /** Returns for how many seconds a condition is waited for. */
  public static int patienceSeconds() {
    return Integer.getInteger("quoin.tck.patience", USUAL_SECONDS);
  }

  /** Returns once the condition holds, and fails if it does not come to hold. */
  public static void until(Condition condition) throws Exception {
    until("the condition", condition);
  }

  /** Returns once the condition holds, and fails, naming it, if it does not come to hold. */
  public static void until(String what, Condition condition) throws Exception {
    int seconds = patienceSeconds();
    long began = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(seconds)) {
        throw new AssertionError(what + " did not come to hold within " + seconds + " s");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }
}
