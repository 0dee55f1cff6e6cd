package dev.quoin.kv.boot.cache;

import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A change to a cache that waits for a Spring transaction. Only this class needs spring-tx. */
final class AfterCommit implements TransactionSynchronization {
  private final Runnable change;
  private final Runnable invalidation;

  private AfterCommit(Runnable change, Runnable invalidation) {
    this.change = change;
    this.invalidation = invalidation;
  }

  /**
   * Runs a change once the thread's transaction has committed, or now if there is none.
   *
   * @param invalidation runs instead if the transaction's outcome is unknown
   */
  static void run(Runnable change, Runnable invalidation) {
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(
          new AfterCommit(change, invalidation));
    } else {
      change.run();
    }
  }

  /** Runs before the application's event listeners, which may read the cache. */
  @Override
  public int getOrder() {
    return Ordered.HIGHEST_PRECEDENCE;
  }

  /** Unlike {@code afterCommit}, this is also called for a change that such a callback makes. */
  @Override
  public void afterCompletion(int status) {
    if (status == STATUS_COMMITTED) {
      change.run();
    } else if (status == STATUS_UNKNOWN) {
      invalidation.run();
    }
  }
}
