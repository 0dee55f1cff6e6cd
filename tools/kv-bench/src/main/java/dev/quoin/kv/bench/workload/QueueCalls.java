package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import java.io.IOException;

/**
 * The simplest queue: each operation puts a last entry, scans for the first and deletes it. The
 * scan starts at the beginning of the keys, so it shows what deleted entries cost. It must run in
 * chunks of one.
 */
final class QueueCalls implements Phase.Operations {
  private static final int MAX_BACKLOG = 100;

  private final Contender store;
  private final Dataset data;
  private final Ledger ledger;
  private final long backlog;
  private final Phase.Operations puts;
  private final Object beginning;
  private long first;
  private Object firstKey;
  private ScanCheck check;

  QueueCalls(Contender store, Dataset data, Ledger ledger) {
    this.store = store;
    this.data = data;
    this.ledger = ledger;
    this.backlog = Math.min(MAX_BACKLOG, data.entries() / 2);
    this.puts = Calls.puts(store, data, ledger, 1, ordinal -> ordinal);
    this.beginning = store.key(data.key(0));
    this.firstKey = beginning;
    this.check = ScanCheck.range(data, ledger, 0, 1);
  }

  /** Writes the entries that wait at the start, and returns how many operations the data allows. */
  long fill() throws IOException {
    for (long ordinal = 0; ordinal < backlog; ordinal++) {
      puts.prepare(0, ordinal);
      puts.run(0);
      puts.verify(0);
    }
    return data.entries() - backlog;
  }

  @Override
  public void prepare(int slot, long index) {
    puts.prepare(slot, backlog + index);
    ledger.record(backlog + index, 1);
    first = index;
    firstKey = store.key(data.key(first));
    check = ScanCheck.range(data, ledger, first, 1);
  }

  @Override
  public void run(int slot) throws IOException {
    puts.run(slot);
    store.scan(beginning, 1, check);
    store.delete(firstKey);
  }

  @Override
  public void verify(int slot) {
    check.end();
    ledger.record(first, Ledger.DELETED);
  }
}
