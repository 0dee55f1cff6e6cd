package dev.quoin.kv.bench.torture;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.simulation.workload.RandomCalls;
import dev.quoin.kv.simulation.workload.RandomTransactions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.TransactionHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** One round of random operations on a fresh set of keys, and the history of their results. */
final class Round {
  private static final int KEYS = 48;

  /** The name of an eventual pool and of its keyspace, in which all writes are strong. */
  static final String EVENTUAL = "loose";

  /** The number of clients that also use the eventual keyspace. */
  private static final int STRONG = 4;

  /** The number of clients that also run transactions. */
  private static final int TRANSACTING = 4;

  private final History history = new History();
  private final TransactionHistory transactions = new TransactionHistory();
  private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
  private final History eventual = new History();
  private final List<RandomCalls> clients = new ArrayList<>();
  private final List<RandomTransactions> transacting = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Kv kv;
  private final String lists;

  Round(int number, List<KvClient> all, SplittableRandom random, FaultLog faultLog) {
    this.kv = all.get(0);
    this.lists = "round-" + number + "-list-";
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8("round-" + number + "-" + i));
    }
    RandomCalls.Surroundings environment =
        new RandomCalls.Surroundings(
            Platform.system().scheduler(),
            System::nanoTime,
            operation -> take(operation, faultLog),
            defects::add);
    for (int i = 0; i < all.size(); i++) {
      clients.add(
          new RandomCalls(
              "c" + i,
              all.get(i).keyspace(Kv.DEFAULT_KEYSPACE).async(),
              keys,
              random.split(),
              environment));
    }
    RandomCalls.Surroundings eventualEnvironment =
        new RandomCalls.Surroundings(
            environment.scheduler(), environment.ticks(), eventual::add, environment.defects());
    for (int i = 0; i < STRONG; i++) {
      AsyncKeyspace keyspace = all.get(i).keyspace(EVENTUAL).async();
      clients.add(
          new RandomCalls("s" + i, keyspace, keys, random.split(), eventualEnvironment).strongly());
    }
    RandomTransactions.Surroundings ofTransactions =
        new RandomTransactions.Surroundings(
            System::nanoTime,
            time -> LockSupport.parkNanos(time.toNanos()),
            done -> take(done, faultLog));
    for (int i = 0; i < TRANSACTING; i++) {
      transacting.add(
          new RandomTransactions("t" + i, all.get(i), lists, random.split(), ofTransactions));
    }
    clients.forEach(RandomCalls::next);
    transacting.forEach(this::start);
  }

  private void start(RandomTransactions client) {
    Thread thread = new Thread(client, "transactions");
    thread.setUncaughtExceptionHandler((_, failure) -> defects.add(failure));
    thread.start();
    threads.add(thread);
  }

  private void take(TransactionHistory.Done done, FaultLog faultLog) {
    transactions.add(done);
    if (done.fate() == Operation.Fate.DONE) {
      faultLog.recordCall("transaction", done.endedNanos() - done.beganNanos());
    }
  }

  private void take(Operation operation, FaultLog faultLog) {
    history.add(operation);
    if (operation.endedNanos() != Operation.NEVER) {
      faultLog.recordCall(operation);
    }
  }

  /** Stops all clients and waits for them. */
  void end() throws InterruptedException {
    clients.forEach(RandomCalls::end);
    transacting.forEach(RandomTransactions::end);
    for (Thread thread : threads) {
      thread.join();
    }
    while (!clients.stream().allMatch(RandomCalls::hasEnded)) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  long calls() {
    return clients.stream().mapToLong(RandomCalls::calls).sum() + transactions.size();
  }

  long failures() {
    return clients.stream().mapToLong(RandomCalls::failures).sum()
        + transacting.stream().mapToLong(RandomTransactions::failures).sum();
  }

  /** Checks the histories and returns the consistency violations. */
  List<String> violations() {
    if (!defects.isEmpty()) {
      throw new AssertionError("a call failed unexpectedly: " + defects.peek(), defects.peek());
    }
    List<String> violations = new ArrayList<>();
    history.violations().forEach(violation -> violations.add(violation.toString()));
    eventual.violations().forEach(each -> violations.add(EVENTUAL + ": " + each));
    String ofTransactions = transactions.violation(RandomTransactions.read(kv, lists));
    if (!ofTransactions.isEmpty()) {
      violations.add(ofTransactions);
    }
    return violations;
  }
}
