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
 * The transaction that the application gets. Its calls take turns, because it may be shared with
 * other threads, as in a parallel stream.
 */
sealed class LockedTransaction implements Transaction, EscapedWrites.Checker, Prefetcher
    permits TransactionHandle {
  final RunningTransaction transaction;
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by {@link #lock}. */
  private boolean hasEnded;

  LockedTransaction(RunningTransaction transaction) {
    this.transaction = transaction;
  }

  /**
   * Waits for the call in progress and rejects later ones, so that the commit misses no write.
   * Returns false if it had ended already.
   */
  final boolean end() {
    lock.lock();
    try {
      boolean wasOpen = !hasEnded;
      hasEnded = true;
      return wasOpen;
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
    var _ =
        read(
            keyspace,
            () -> {
              transaction.readWith(keyspace, key, extra);
              return true;
            });
  }

  @Override
  public Optional<Entry> get(String keyspace, Bytes key) {
    return read(keyspace, () -> transaction.get(keyspace, key));
  }

  @Override
  public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
    return read(keyspace, () -> transaction.getAll(keyspace, keys));
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    return read(keyspace, () -> transaction.scan(keyspace, scan));
  }

  @Override
  public List<Page> scanAll(String keyspace, List<Scan> scans) {
    return read(keyspace, () -> transaction.scanAll(keyspace, scans));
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
    return read(keyspace, () -> transaction.tryDecrement(keyspace, key, amount));
  }

  private void run(Runnable step) {
    var _ =
        call(() -> {
          step.run();
          return true;
        });
  }

  /** Makes a read that the commit will check. */
  <T> T read(String keyspace, Supplier<T> step) {
    return call(step);
  }

  IllegalStateException ended() {
    return new IllegalStateException(
        "the transaction has ended; use it only inside the function passed to transact");
  }

  final <T> T call(Supplier<T> step) {
    lock.lock();
    try {
      if (hasEnded) {
        throw ended();
      }
      return step.get();
    } finally {
      lock.unlock();
    }
  }
}
