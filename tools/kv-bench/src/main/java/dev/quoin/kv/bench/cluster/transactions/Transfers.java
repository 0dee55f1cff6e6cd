package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A contention workload: clients move money between a few accounts, which they must not overdraw.
 */
final class Transfers {
  static final int ACCOUNTS = 10;

  /** So large that every transfer is paid, and all stores do the same work. */
  static final long OPENING_BALANCE = 1_000_000_000;

  private static final int MAX_AMOUNT = 100;

  /** The accounts in one store. */
  interface Accounts {
    /** Moves money between two different accounts, unless the payer has too little. */
    boolean transfer(int client, int from, int to, long amount) throws IOException;

    long balance(int account) throws IOException;
  }

  private final Accounts accounts;
  private final AtomicLongArray expected = new AtomicLongArray(ACCOUNTS);
  private final AtomicLong errors = new AtomicLong();
  private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

  Transfers(Accounts accounts) {
    this.accounts = accounts;
  }

  /** Runs the workload, then verifies that each balance reflects the transfers that were paid. */
  Result run(int clients, double warmupSeconds, double seconds)
      throws IOException, InterruptedException {
    for (int i = 0; i < ACCOUNTS; i++) {
      expected.set(i, accounts.balance(i));
    }
    transferFor(clients, warmupSeconds);
    Phase.Totals totals = transferFor(clients, seconds);

    for (int i = 0; i < ACCOUNTS && errors.get() == 0; i++) {
      long balance = accounts.balance(i);
      if (balance != expected.get(i)) {
        problem.set("account %s has %s (expected: %s)".formatted(i, balance, expected.get(i)));
      }
    }
    return Result.of(totals.latencies(), totals.seconds(), errors.get(), problem.get());
  }

  private Phase.Totals transferFor(int clients, double seconds)
      throws IOException, InterruptedException {
    return new Phase(clients, 1, (long) (seconds * 1e9))
        .run(Phase.FOREVER, client -> slot -> transfer(client));
  }

  private void transfer(int client) throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int from = random.nextInt(ACCOUNTS);
    int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = random.nextLong(1, MAX_AMOUNT + 1);
    try {
      if (accounts.transfer(client, from, to, amount)) {
        expected.addAndGet(from, -amount);
        expected.addAndGet(to, amount);
      } else {
        problem.compareAndSet(null, "account " + from + " has refused to pay " + amount);
      }
    } catch (KvException e) {
      errors.incrementAndGet();
      problem.compareAndSet(null, e.toString());
    }
  }
}
