package dev.quoin.kv.bench.torture;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.client.KvClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that transfer money between accounts, and one that reads all of them again and again:
 * however much is under way, the sum is always the same.
 */
final class Bank {
  static final int ACCOUNTS = 1_000;

  private static final long EACH = 100;
  private static final long PAUSE_MILLIS = 100;

  private final Disturbances disturbances;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong audits = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicReference<@Nullable String> wrong = new AtomicReference<>();
  private final LongAccumulator slowestAttemptNanos = new LongAccumulator(Math::max, 0);
  private volatile boolean ending;

  /** Opens the accounts, in which nothing happens yet. */
  Bank(Kv kv, Disturbances disturbances) {
    this.disturbances = disturbances;
    for (int i = 0; i < ACCOUNTS; i++) {
      kv.keyspace(Kv.DEFAULT_KEYSPACE).put(account(i), utf8(Long.toString(EACH)));
    }
  }

  private static Bytes account(int number) {
    return utf8("account-" + number);
  }

  /** Has so many clients begin, who share some connections. */
  void begin(int clients, List<KvClient> connections, SplittableRandom random) {
    for (int i = 0; i < clients; i++) {
      Kv kv = connections.get(i % connections.size());
      SplittableRandom its = random.split();
      start("transfer", 0, onAttempt -> transfer(kv, its, onAttempt));
    }
    start("audit", PAUSE_MILLIS, onAttempt -> audit(connections.get(0)));
  }

  private void start(String name, long pauseMillis, Consumer<Runnable> call) {
    Thread thread =
        new Thread(
            () -> {
              while (!ending) {
                call(name, call);
                sleep(pauseMillis);
              }
            },
            name);
    thread.setUncaughtExceptionHandler((its, failure) -> found(failure.toString()));
    thread.start();
    threads.add(thread);
  }

  private static void sleep(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts it", e);
    }
  }

  /**
   * Times a call, and each of its attempts: one that is run again after a conflict is not stuck.
   */
  private void call(String name, Consumer<Runnable> call) {
    long began = System.nanoTime();
    AtomicLong attemptBegan = new AtomicLong(began);
    Runnable lap =
        () -> {
          long now = System.nanoTime();
          slowestAttemptNanos.accumulate(now - attemptBegan.getAndSet(now));
        };
    String end = name;
    try {
      call.accept(lap);
    } catch (KvException e) {
      if (e.code() == ErrorCode.INTERNAL) {
        throw e;
      }
      failures.incrementAndGet();
      end = name + " that failed as " + e.code();
    }
    lap.run();
    disturbances.answered(end, System.nanoTime() - began);
  }

  private void transfer(Kv kv, SplittableRandom random, Runnable onAttempt) {
    Bytes from = account(random.nextInt(ACCOUNTS));
    Bytes to = account(random.nextInt(ACCOUNTS));
    kv.transact(
        tx -> {
          onAttempt.run();
          long balance = balance(tx.get(Kv.DEFAULT_KEYSPACE, from));
          if (balance > 0) {
            long amount = 1 + random.nextLong(balance);
            tx.put(Kv.DEFAULT_KEYSPACE, from, utf8(Long.toString(balance - amount)));
            tx.increment(Kv.DEFAULT_KEYSPACE, to, amount);
          }
          return balance;
        });
    transfers.incrementAndGet();
  }

  /** What reads beforehand and checks afterwards would never be fast enough among so many. */
  private void audit(Kv kv) {
    TransactionRequest.Builder all = TransactionRequest.builder();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.then(Operation.get(Kv.DEFAULT_KEYSPACE, account(i)));
    }
    long sum = kv.transact(all.build()).entries().stream().mapToLong(Bank::balance).sum();
    if (sum != ACCOUNTS * EACH) {
      found("all accounts have %s (expected: %s)".formatted(sum, ACCOUNTS * EACH));
    }
    audits.incrementAndGet();
  }

  private static long balance(Optional<Entry> account) {
    return Long.parseLong(account.orElseThrow().value().toUtf8());
  }

  private void found(String what) {
    wrong.compareAndSet(null, what);
    ending = true;
  }

  /** Returns what is wrong so far, or null. */
  @Nullable String wrong() {
    return wrong.get();
  }

  /** Returns when all clients have ended. */
  void end() throws InterruptedException {
    ending = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Override
  public String toString() {
    return "%s transfers, all accounts read %s times, %s calls failed, slowest attempt %s ms"
        .formatted(transfers, audits, failures, slowestAttemptNanos.get() / 1_000_000);
  }
}
