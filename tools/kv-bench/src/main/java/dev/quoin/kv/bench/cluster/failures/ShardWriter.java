package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Increments a counter in one shard from a background thread. Before each write it checks that the
 * last acknowledged write is still there. Read the results only after {@link #close}.
 */
final class ShardWriter implements AutoCloseable {
  private static final long PAUSE_NANOS = 5_000_000;

  /** A pending call to {@link #nextAfter}. */
  private record Waiter(long afterNanos, CompletableFuture<Long> done) {}

  private final Keyspace keyspace;
  private final Bytes key;
  private final Thread thread = new Thread(this::run, "shard-writer");
  private final AtomicReference<@Nullable Waiter> waiter = new AtomicReference<>();
  private final BitSet allAcknowledged = new BitSet();
  private volatile boolean closed;
  private long attempted;
  private long acknowledged;
  private long failed;
  private long inDoubt;
  private long lost;

  ShardWriter(Keyspace keyspace, Bytes key) {
    this.keyspace = keyspace;
    this.key = key;
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Returns a future for the completion time of the first successful write that starts after {@code
   * nanos}. Both times are {@link System#nanoTime} values. Only one such future may be pending at a
   * time.
   */
  CompletableFuture<Long> nextAfter(long nanos) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    waiter.set(new Waiter(nanos, done));
    return done;
  }

  private void run() {
    while (!closed) {
      long begun = System.nanoTime();
      try {
        if (count() < acknowledged) {
          lost++;
        }
        attempted++;
        keyspace.put(key, Bytes.utf8(Long.toString(attempted)));
        acknowledged = attempted;
        allAcknowledged.set((int) attempted);
        succeeded(begun);
      } catch (KvException e) {
        failed++;
        inDoubt += e.outcome() == Outcome.IN_DOUBT ? 1 : 0;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private long count() {
    return keyspace.get(key).map(entry -> Long.parseLong(entry.value().toUtf8())).orElse(0L);
  }

  private void succeeded(long begun) {
    Waiter waiting = waiter.get();
    if (waiting != null && begun - waiting.afterNanos >= 0) {
      waiter.set(null);
      waiting.done.complete(System.nanoTime());
    }
  }

  Bytes key() {
    return key;
  }

  /** Returns the counter values whose writes were acknowledged. */
  BitSet acknowledged() {
    return allAcknowledged;
  }

  long failed() {
    return failed;
  }

  /** Returns the number of failed calls whose outcome was {@code IN_DOUBT}. */
  long inDoubt() {
    return inDoubt;
  }

  /** Returns the number of reads that did not see the last acknowledged write. */
  long lost() {
    return lost;
  }

  @Override
  public void close() throws InterruptedException {
    closed = true;
    thread.join();
  }
}
