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
 * The bank workload. Clients transfer money between accounts while an auditor repeatedly reads all
 * accounts and checks that the total never changes. A transfer that is lost or repeated would keep
 * the total, so each also increments a receipt of its own.
 */
final class Bank {
  static final int ACCOUNTS = 1_000;

  private static final long INITIAL_BALANCE = 100;
  private static final long PAUSE_MILLIS = 100;

  private final FaultLog faultLog;
  private final List<Thread> threads = new ArrayList<>();
  private final Receipts receipts = new Receipts();
  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong audits = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicReference<@Nullable String> violation = new AtomicReference<>();
  private final LongAccumulator slowestAttemptNanos = new LongAccumulator(Math::max, 0);
  private volatile boolean stopping;

  /** Creates the accounts without starting any transfers. */
  Bank(Kv kv, FaultLog faultLog) {
    this.faultLog = faultLog;
    for (int i = 0; i < ACCOUNTS; i++) {
      kv.keyspace(Kv.DEFAULT_KEYSPACE).put(account(i), utf8(Long.toString(INITIAL_BALANCE)));
    }
  }

  private static Bytes account(int number) {
    return utf8("account-" + number);
  }

  /** Starts the auditor and {@code clients} transfer threads, which share the given connections. */
  void begin(int clients, List<KvClient> connections, SplittableRandom random) {
    for (int i = 0; i < clients; i++) {
      Kv kv = connections.get(i % connections.size());
      SplittableRandom threadRandom = random.split();
      start("transfer", 0, onAttempt -> transfer(kv, threadRandom, onAttempt));
    }
    start("audit", PAUSE_MILLIS, onAttempt -> audit(connections.get(0)));
  }

  private void start(String name, long pauseMillis, Consumer<Runnable> call) {
    Thread thread =
        new Thread(
            () -> {
              while (!stopping) {
                // During an outage, calls fail at once.
                sleep(call(name, call) ? pauseMillis : PAUSE_MILLIS);
              }
            },
            name);
    thread.setUncaughtExceptionHandler((_, failure) -> recordViolation(failure.toString()));
    thread.start();
    threads.add(thread);
  }

  private static void sleep(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException("unexpected interrupt", e);
    }
  }

  /**
   * Times a call and each of its attempts. Attempts are timed separately because a call that
   * retries after conflicts is slow but not stuck. Returns whether it succeeded.
   */
  private boolean call(String name, Consumer<Runnable> call) {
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
      end = name + " that failed with " + e.code();
    }
    lap.run();
    faultLog.recordCall(end, System.nanoTime() - began);
    return end.equals(name);
  }

  private void transfer(Kv kv, SplittableRandom random, Runnable onAttempt) {
    Bytes from = account(random.nextInt(ACCOUNTS));
    Bytes to = account(random.nextInt(ACCOUNTS));
    receipts.transact(
        kv,
        tx -> {
          onAttempt.run();
          long balance = balance(tx.get(Kv.DEFAULT_KEYSPACE, from));
          if (balance > 0) {
            long amount = 1 + random.nextLong(balance);
            tx.put(Kv.DEFAULT_KEYSPACE, from, utf8(Long.toString(balance - amount)));
            tx.increment(Kv.DEFAULT_KEYSPACE, to, amount);
          }
        });
    transfers.incrementAndGet();
  }

  /** Reads all accounts in one request, as an optimistic transaction would always conflict. */
  private void audit(Kv kv) {
    TransactionRequest.Builder all = TransactionRequest.builder();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.then(Operation.get(Kv.DEFAULT_KEYSPACE, account(i)));
    }
    long sum = kv.transact(all.build()).entries().stream().mapToLong(Bank::balance).sum();
    if (sum != ACCOUNTS * INITIAL_BALANCE) {
      recordViolation(
          "the accounts add up to %s instead of %s".formatted(sum, ACCOUNTS * INITIAL_BALANCE));
    }
    audits.incrementAndGet();
  }

  private static long balance(Optional<Entry> account) {
    return Long.parseLong(account.orElseThrow().value().toUtf8());
  }

  private void recordViolation(String what) {
    violation.compareAndSet(null, what);
    stopping = true;
  }

  /** Returns the first violation found, or null. */
  @Nullable String violation() {
    return violation.get();
  }

  /** Stops all clients, waits for them, and checks the receipts. */
  void end(Kv kv) throws InterruptedException {
    stopping = true;
    for (Thread thread : threads) {
      thread.join();
    }
    violation.compareAndSet(null, receipts.violation(kv));
  }

  @Override
  public String toString() {
    return "%s transfers, %s audits, %s failed calls, slowest attempt %s ms"
        .formatted(transfers, audits, failures, slowestAttemptNanos.get() / 1_000_000);
  }
}
