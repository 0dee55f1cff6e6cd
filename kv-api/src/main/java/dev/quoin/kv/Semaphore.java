package dev.quoin.kv;

import java.time.Duration;
import java.util.Optional;

/**
 * A distributed counting semaphore, obtained from {@link Lease#semaphore}. Waiters receive permits
 * in the order they queued. If a holder crashes, its permit becomes free when its {@link Lease}
 * expires. Instances are thread-safe.
 */
public interface Semaphore {
  /** Returns the name of this semaphore. */
  String name();

  /** Returns the total number of permits, including those that are currently held. */
  int permits();

  /**
   * Acquires one permit, waiting up to {@code timeout} for it.
   *
   * @return the permit; close it to release it
   * @throws KvException for the same reasons as {@link Lock#lock}
   */
  Hold acquire(Duration timeout);

  /**
   * Acquires a permit if one is free and not claimed by a waiter, and otherwise returns empty.
   *
   * @throws KvException with {@link ErrorCode#CLOSED} if the lease has ended
   */
  Optional<Hold> tryAcquire();
}
