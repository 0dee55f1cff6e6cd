package dev.quoin.kv.bench.torture;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts in the store how often each transfer has taken effect. Thread-safe. */
final class Receipts {
  private static final int KEYS_PER_READ = 1_000;

  private final AtomicLong issued = new AtomicLong();

  /** The outcomes of the transfers that were not acknowledged, by number. */
  private final Map<Long, Outcome> failed = new ConcurrentHashMap<>();

  static Bytes key(long number) {
    return Bytes.utf8("receipt-" + number);
  }

  /** Runs a transfer in a transaction that also increments its receipt. */
  void transact(Kv kv, Consumer<Transaction> transfer) {
    long number = issued.getAndIncrement();
    try {
      kv.transact(tx -> {
        transfer.accept(tx);
        tx.increment(Kv.DEFAULT_KEYSPACE, key(number), 1);
        return number;
      });
    } catch (KvException e) {
      failed.put(number, e.outcome());
      throw e;
    }
  }

  /**
   * Returns the first receipt that contradicts its outcome, or null. No transfer may be in flight.
   */
  @Nullable String violation(Kv kv) {
    for (long from = 0; from < issued.get(); from += KEYS_PER_READ) {
      long to = Math.min(issued.get(), from + KEYS_PER_READ);
      Map<Bytes, Entry> found =
          kv.keyspace(Kv.DEFAULT_KEYSPACE)
              .getAll(LongStream.range(from, to).mapToObj(Receipts::key).toList());
      for (long number = from; number < to; number++) {
        Entry receipt = found.get(key(number));
        long times = receipt == null ? 0 : Long.parseLong(receipt.value().toUtf8());
        Outcome outcome = failed.get(number);
        if (times < (outcome == null ? 1 : 0) || times > (outcome == Outcome.NOT_APPLIED ? 0 : 1)) {
          return "transfer %s was %s, but took effect %s times"
              .formatted(number, outcome == null ? "acknowledged" : outcome, times);
        }
      }
    }
    return issued.get() == failed.size() ? "no transfer was acknowledged" : null;
  }
}
