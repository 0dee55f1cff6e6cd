package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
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
 * A client that makes random transactions on a few lists, and plain calls among them, one after the
 * other, until it is told to end; it tells what it did and read. For a thread of its own.
 */
public final class RandomTransactions implements Runnable {
  /**
   * What it lives in.
   *
   * @param ticks gives each call and each answer a number in the order in which they happen
   * @param rest lets so much time pass between two calls
   * @param told is told each transaction once it has ended, for a {@link TransactionHistory}
   */
  public record Surroundings(
      LongSupplier ticks, Consumer<Duration> rest, Consumer<TransactionHistory.Done> told) {}

  private static final int LISTS = 6;
  private static final int MAX_AT_ONCE = 3;
  private static final int LONGEST_PAUSE_NANOS = 40_000_000;

  private final String name;
  private final Kv kv;
  private final String lists;
  private final Surroundings around;
  private final SplittableRandom random;

  /** What the attempt under way has read and appended to. */
  private final Map<String, String> read = new HashMap<>();

  private final Set<String> appended = new HashSet<>();

  private volatile int calls;
  private volatile int failures;
  private volatile boolean ending;

  /**
   * Makes a client that does nothing yet.
   *
   * @param name no other client has it on these lists
   * @param lists what the keys of the lists begin with, and no others
   */
  public RandomTransactions(
      String name, Kv kv, String lists, SplittableRandom random, Surroundings around) {
    this.name = name;
    this.kv = kv;
    this.lists = lists;
    this.random = random;
    this.around = around;
  }

  /** Returns what stands in all lists, at one moment. */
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

  /** Makes no call after the one under way. */
  public void end() {
    ending = true;
  }

  @Override
  public void run() {
    while (!ending) {
      call();
      around.rest().accept(Duration.ofNanos(random.nextInt(LONGEST_PAUSE_NANOS)));
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one call at a time
  private void call() {
    calls++;
    String its = name + "-" + calls;
    begin();
    long began = around.ticks().getAsLong();
    Fate fate = Fate.DONE;
    try {
      call(its);
    } catch (KvException e) {
      if (e.code() == ErrorCode.INTERNAL) {
        throw e;
      }
      failures++;
      fate = e.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
    }
    long ended = fate == Fate.IN_DOUBT ? Operation.NEVER : around.ticks().getAsLong();
    around.told().accept(new TransactionHistory.Done(its, began, ended, fate, read, appended));
  }

  private void begin() {
    read.clear();
    appended.clear();
  }

  private void call(String its) {
    int kind = random.nextInt(10);
    String list = lists + random.nextInt(LISTS);
    if (kind == 0) {
      read.put(list, text(kv.keyspace(Kv.DEFAULT_KEYSPACE).get(utf8(list))));
    } else if (kind == 1) {
      appended.add(list);
      Bytes suffix = utf8(TransactionHistory.append("", its));
      kv.keyspace(Kv.DEFAULT_KEYSPACE).append(utf8(list), suffix);
    } else {
      kv.transact(
          tx -> {
            begin();
            if (kind == 2) {
              read.putAll(scan(tx, lists));
              append(tx, list, its);
            } else {
              some(tx, its);
            }
            return its;
          });
    }
  }

  private void some(Transaction tx, String its) {
    for (int i = 0; i < MAX_AT_ONCE; i++) {
      String list = lists + random.nextInt(LISTS);
      if (!read.containsKey(list)) {
        read.put(list, text(tx.get(Kv.DEFAULT_KEYSPACE, utf8(list))));
        if (random.nextInt(3) > 0) {
          append(tx, list, its);
        }
      }
    }
  }

  private void append(Transaction tx, String list, String its) {
    appended.add(list);
    String names = TransactionHistory.append(read.getOrDefault(list, ""), its);
    tx.put(Kv.DEFAULT_KEYSPACE, utf8(list), utf8(names));
  }

  private static String text(Optional<Entry> entry) {
    return entry.map(found -> found.value().toUtf8()).orElse("");
  }
}
