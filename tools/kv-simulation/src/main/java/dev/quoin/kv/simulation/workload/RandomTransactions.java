package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.TransactionHistory;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A client that runs random transactions and plain calls on a few lists, one at a time, until
 * {@link #end} is called. It reports what each one read and appended. Run it on its own thread.
 */
public final class RandomTransactions implements Runnable {
  /**
   * The environment of the client.
   *
   * @param ticks a logical clock that returns increasing timestamps for calls and responses
   * @param rest sleeps for the given time between two calls
   * @param told receives each completed transaction, typically for a {@link TransactionHistory}
   */
  public record Surroundings(
      LongSupplier ticks, Consumer<Duration> rest, Consumer<TransactionHistory.Done> told) {}

  private static final int LISTS = 6;
  private static final int MAX_LISTS_PER_TRANSACTION = 3;
  private static final int MAX_PAUSE_NANOS = 40_000_000;
  private static final int HANDLE_EVERY = 5;

  private final String name;
  private final Kv kv;
  private final String lists;
  private final Surroundings around;
  private final SplittableRandom random;

  /** The lists that the current attempt has read, with their contents. */
  private final Map<String, String> read = new HashMap<>();

  private final Set<String> appended = new HashSet<>();

  private volatile int calls;
  private volatile int failures;
  private volatile boolean ending;

  /**
   * Creates a client. Call {@link #run} to start it.
   *
   * @param name a name that is unique among the clients of these lists
   * @param lists the key prefix of the lists, which no other key may have
   */
  public RandomTransactions(
      String name, Kv kv, String lists, SplittableRandom random, Surroundings around) {
    this.name = name;
    this.kv = kv;
    this.lists = lists;
    this.random = random;
    this.around = around;
  }

  /** Reads all lists with the key prefix {@code lists} in one transaction. */
  public static Map<String, String> read(Kv kv, String lists) {
    return kv.transact(tx -> scan(tx, lists));
  }

  private static Map<String, String> scan(Transaction tx, String lists) {
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < LISTS; i++) {
      all.put(lists + i, "");
    }
    for (Scan scan = Scan.prefix(utf8(lists)); scan != null; ) {
      Page page = tx.scan(Kv.DEFAULT_KEYSPACE, scan);
      page.entries().forEach(entry -> all.put(entry.key().toUtf8(), entry.value().toUtf8()));
      scan = page.next();
    }
    return all;
  }

  /** Returns how many calls were made. */
  public int calls() {
    return calls;
  }

  /** Returns how many calls have failed. */
  public int failures() {
    return failures;
  }

  /** Asks the client to stop after the call in flight. */
  public void end() {
    ending = true;
  }

  @Override
  public void run() {
    while (!ending) {
      call();
      around.rest().accept(Duration.ofNanos(random.nextInt(MAX_PAUSE_NANOS)));
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one call at a time
  private void call() {
    calls++;
    String id = name + "-" + calls;
    begin();
    long began = around.ticks().getAsLong();
    Fate fate = Fate.DONE;
    try {
      call(id);
    } catch (KvException e) {
      if (e.code() == ErrorCode.INTERNAL) {
        throw e;
      }
      failures++;
      fate = e.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
    }
    long ended = fate == Fate.IN_DOUBT ? Operation.NEVER : around.ticks().getAsLong();
    around.told().accept(new TransactionHistory.Done(id, began, ended, fate, read, appended));
  }

  private void begin() {
    read.clear();
    appended.clear();
  }

  private void call(String id) {
    int kind = random.nextInt(10);
    String list = lists + random.nextInt(LISTS);
    if (kind == 0) {
      read.put(list, text(kv.keyspace(Kv.DEFAULT_KEYSPACE).get(utf8(list))));
    } else if (kind == 1) {
      appended.add(list);
      Bytes suffix = utf8(TransactionHistory.append("", id));
      kv.keyspace(Kv.DEFAULT_KEYSPACE).append(utf8(list), suffix);
    } else {
      Consumer<Transaction> work =
          tx -> {
            begin();
            if (kind == 2) {
              read.putAll(scan(tx, lists));
              append(tx, list, id);
            } else {
              readAndAppend(tx, id);
            }
          };
      if (calls % HANDLE_EVERY == 0) {
        inHandle(work);
      } else {
        kv.inTransaction(work);
      }
    }
  }

  /** Keeps the transaction open for a while, so that faults and other clients come in between. */
  private void inHandle(Consumer<Transaction> work) {
    OpenTransaction tx = kv.begin();
    try {
      work.accept(tx);
      around.rest().accept(Duration.ofNanos(random.nextLong(10L * MAX_PAUSE_NANOS)));
      if (appended.isEmpty()) {
        tx.close();
      } else {
        tx.commit();
      }
    } finally {
      tx.rollback();
    }
  }

  private void readAndAppend(Transaction tx, String id) {
    for (int i = 0; i < MAX_LISTS_PER_TRANSACTION; i++) {
      String list = lists + random.nextInt(LISTS);
      if (!read.containsKey(list)) {
        read.put(list, text(tx.get(Kv.DEFAULT_KEYSPACE, utf8(list))));
        if (random.nextInt(3) > 0) {
          append(tx, list, id);
        }
      }
    }
  }

  private void append(Transaction tx, String list, String id) {
    appended.add(list);
    String names = TransactionHistory.append(read.getOrDefault(list, ""), id);
    tx.put(Kv.DEFAULT_KEYSPACE, utf8(list), utf8(names));
  }

  private static String text(Optional<Entry> entry) {
    return entry.map(found -> found.value().toUtf8()).orElse("");
  }
}
