package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The changes to one cache that wait for Spring transactions. Only this class needs spring-tx.
 * Thread-safe.
 *
 * <p>A waiting value is stale once this process has changed its key outside that transaction, so
 * the commit must not store it.
 *
 * <p>The rollback of a nested transaction drops its changes. Callbacks that run in {@code
 * afterCommit} still read the old values. A scope without a transaction, as under {@code SUPPORTS},
 * changes the cache at once.
 */
final class Transactions {
  private final Set<Pending> open = ConcurrentHashMap.newKeySet();

  /**
   * Runs a change once the thread's transaction has committed, or now if there is none.
   *
   * @param invalidation runs instead if the change is stale, or the transaction's outcome unknown
   */
  void afterCommit(Bytes id, Runnable change, Runnable invalidation) {
    // A scope without a transaction, as under SUPPORTS, reports a rollback that undoes nothing.
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive()) {
      Pending pending = current();
      Object ticket = pending.tickets.computeIfAbsent(id, absent -> new Object());
      pending.changes.add(new Change(id, ticket, change, invalidation));
    } else {
      change.run();
    }
  }

  private Pending current() {
    for (var each : TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof Pending pending && open.contains(pending)) {
        return pending;
      }
    }
    Pending pending = new Pending();
    TransactionSynchronizationManager.registerSynchronization(pending);
    open.add(pending);
    return pending;
  }

  /** Marks the waiting changes of a key as stale, or those of all keys for null. */
  void supersede(@Nullable Bytes id) {
    for (Pending pending : open) {
      if (Thread.currentThread().equals(pending.committer)) {
        continue;
      }
      if (id == null) {
        pending.tickets.clear();
      } else {
        pending.tickets.remove(id);
      }
    }
  }

  /** A change is stale unless its key still has the same ticket. */
  private record Change(Bytes id, Object ticket, Runnable apply, Runnable invalidate) {}

  /** The changes of one transaction. Other threads only remove tickets. */
  private final class Pending implements TransactionSynchronization {
    final Map<Bytes, Object> tickets = new ConcurrentHashMap<>();
    final List<Change> changes = new ArrayList<>();
    volatile @Nullable Thread committer;

    /** The number of changes before each savepoint that was set after the first change. */
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

    /** Runs before the application's event listeners, which may read the cache. */
    @Override
    public int getOrder() {
      return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {
      savepoints.put(savepoint, changes.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
      changes.subList(savepoints.getOrDefault(savepoint, 0), changes.size()).clear();
    }

    /** Unlike {@code afterCommit}, this also sees the changes that such a callback makes. */
    @Override
    public void afterCompletion(int status) {
      committer = Thread.currentThread();
      try {
        if (status != STATUS_ROLLED_BACK) {
          apply(status == STATUS_COMMITTED);
        }
      } finally {
        open.remove(this);
      }
    }

    /** Continues after a failure, so that no eviction is lost. Spring logs the first failure. */
    private void apply(boolean isCommitted) {
      RuntimeException first = null;
      for (Change change : changes) {
        boolean isValid = isCommitted && change.ticket().equals(tickets.get(change.id()));
        try {
          (isValid ? change.apply() : change.invalidate()).run();
        } catch (RuntimeException e) {
          first = first == null ? e : first;
        }
      }
      if (first != null) {
        throw first;
      }
    }
  }
}
