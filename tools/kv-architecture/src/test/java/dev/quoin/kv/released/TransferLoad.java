package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Threads that move money between nearly empty accounts with {@code tryDecrement}. */
final class TransferLoad implements AutoCloseable {
  private static final String KEYSPACE = "accounts";
  private static final int ACCOUNTS = 10;
  private static final int THREADS = Integer.getInteger("quoin.upgrade.payers", 4);
  private static final long OPENING_BALANCE = 5;

  private final Kv kv;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final LongAdder transfers = new LongAdder();

  /** The balances that follow from the transfers that have returned true. */
  private final AtomicLongArray expected = new AtomicLongArray(ACCOUNTS);

  TransferLoad(Kv kv) {
    this.kv = kv;
    for (int i = 0; i < ACCOUNTS; i++) {
      expected.set(i, kv.keyspace(KEYSPACE).increment(account(i), OPENING_BALANCE));
    }
    for (int i = 0; i < THREADS; i++) {
      threads.add(new Thread(this::run, "payer-" + i));
    }
    threads.forEach(Thread::start);
  }

  /** Returns how often a decrement runs if its counter grows before the commit. */
  static int attemptsBesideACredit(Kv kv) {
    Bytes key = utf8("merchant");
    kv.keyspace(KEYSPACE).increment(key, 1);
    LongAdder attempts = new LongAdder();
    kv.inTransaction(tx -> {
      assertThat(tx.tryDecrement(KEYSPACE, key, 1)).isTrue();
      attempts.increment();
      if (attempts.sum() == 1) {
        kv.keyspace(KEYSPACE).async().increment(key, 1).join();
      }
    });
    return attempts.intValue();
  }

  private static Bytes account(int number) {
    return utf8("account-" + number);
  }

  private void run() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    try {
      while (!stopped.await(
          random.nextLong(UpgradeLoad.PACE_MILLIS / 20 + 1), TimeUnit.MILLISECONDS)) {
        transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), random.nextInt(1, 6));
      }
    } catch (RuntimeException | InterruptedException e) {
      failures.add(new IllegalStateException("a transfer failed: " + e, e));
    }
  }

  private void transfer(int from, int to, long amount) {
    try {
      boolean isPaid =
          kv.transact(tx -> {
            if (!tx.tryDecrement(KEYSPACE, account(from), amount)) {
              return false;
            }
            tx.increment(KEYSPACE, account(to), amount);
            return true;
          });
      if (isPaid) {
        transfers.increment();
        expected.addAndGet(from, -amount);
        expected.addAndGet(to, amount);
        assertNotOverdrawn(from);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.CONFLICT) {
        throw e;
      }
    }
  }

  private void assertNotOverdrawn(int account) {
    if (balance(account) < 0) {
      throw new IllegalStateException("account " + account + " is overdrawn");
    }
  }

  private long balance(int account) {
    return Long.parseLong(
        kv.keyspace(KEYSPACE).get(account(account)).orElseThrow().value().toUtf8());
  }

  /**
   * Stops the threads; fails if a call has failed other than by a conflict, or a balance is wrong.
   */
  @Override
  public void close() throws InterruptedException {
    stopped.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf("%d payers, %d transfers%n", THREADS, transfers.sum());
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.size() + " payers failed", failures.peek());
    }
    assertThat(transfers.sum()).isPositive();
    for (int i = 0; i < ACCOUNTS; i++) {
      assertThat(balance(i)).as("account %s", i).isEqualTo(expected.get(i));
    }
  }
}
