package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The transaction that a function receives. Its calls take turns, because the function may share it
 * with other threads, as a parallel stream does. A monitor would pin a virtual thread during a
 * read.
 */
final class LockedTransaction implements Transaction, EscapedWrites.Checker, Prefetcher {
  private final RunningTransaction transaction;
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by {@link #lock}. */
  private boolean hasEnded;

  LockedTransaction(RunningTransaction transaction) {
    this.transaction = transaction;
  }

  /** Waits for the call in progress and rejects later ones, so that the commit misses no write. */
  void end() {
    lock.lock();
    try {
      hasEnded = true;
    } finally {
      lock.unlock();
    }
  }

  /** See {@link RunningTransaction#nestedCommitted}. */
  void nestedCommitted(List<Request> steps, List<Response> responses) {
    run(() -> transaction.nestedCommitted(steps, responses));
  }

  @Override
  public void checkSameStore(Keyspace keyspace) {
    transaction.checkSameStore(keyspace);
  }

  @Override
  public void checkOverwrite(String keyspace, Bytes key) {
    run(() -> transaction.checkOverwrite(keyspace, key));
  }

  @Override
  public void readWith(String keyspace, Bytes key, Bytes extra) {
    run(() -> transaction.readWith(keyspace, key, extra));
  }

  @Override
  public Optional<Entry> get(String keyspace, Bytes key) {
    return call(() -> transaction.get(keyspace, key));
  }

  @Override
  public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
    return call(() -> transaction.getAll(keyspace, keys));
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    return call(() -> transaction.scan(keyspace, scan));
  }

  @Override
  public void put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    run(() -> transaction.put(keyspace, key, value, expiry));
  }

  @Override
  public void delete(String keyspace, Bytes key) {
    run(() -> transaction.delete(keyspace, key));
  }

  @Override
  public void increment(String keyspace, Bytes key, long delta) {
    run(() -> transaction.increment(keyspace, key, delta));
  }

  @Override
  public boolean tryDecrement(String keyspace, Bytes key, long amount) {
    return call(() -> transaction.tryDecrement(keyspace, key, amount));
  }

  private void run(Runnable step) {
    var _ =
        call(() -> {
          step.run();
          return true;
        });
  }

  private <T> T call(Supplier<T> step) {
    lock.lock();
    try {
      if (hasEnded) {
        throw new IllegalStateException(
            "the transaction has ended; use it only inside the function passed to transact");
      }
      return step.get();
    } finally {
      lock.unlock();
    }
  }
}
