package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.ProcessUsage;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * The workloads on a store that is larger than memory. Nothing is evicted by hand: the process has
 * a heap that leaves too little room for the page cache.
 */
public final class ColdStore {
  /** The workloads run longer than others, because the page cache adapts slowly. */
  private static final int CAPS = 5;

  private static final int HOT_ONE_IN = 100;
  private static final int COLD_GET_ONE_IN = 1_000;

  private final Trial trial;
  private final Dataset data;
  private final Contender store;
  private final Ledger ledger;
  private final SplittableRandom random;

  /** Stays false if the system or the file system counts no reads. */
  private boolean hasCounted;

  private ColdStore(Trial trial, Contender store) {
    this.trial = trial;
    this.data = trial.data;
    this.store = store;
    this.ledger = new Ledger(data);
    this.random = new SplittableRandom(trial.plan.seed());
  }

  /** Loads a store in key order, and runs the workloads. */
  public static void run(Trial trial) throws Exception {
    trial.probe();
    trial.attempt(
        Row.COLD_GET,
        () -> {
          try (Contender store = trial.create(trial.plan.durability())) {
            new ColdStore(trial, store).run();
          }
        });
  }

  private void run() throws Exception {
    trial.step("loading a store that is larger than memory");
    trial.writeInBulk(store, ordinal -> ordinal, 0, 1);
    LongStream.range(0, data.entries()).forEach(ordinal -> ledger.record(ordinal, 1));
    var _ = store.sync();

    gets(Row.COLD_GET, _ -> random.nextLong(data.entries()));
    gets(Row.COLD_SKEWED_GET, _ -> skewed());
    overwrites();
    scan();
  }

  private long skewed() {
    long any = random.nextLong(data.entries());
    return random.nextInt(COLD_GET_ONE_IN) == 0 ? any : any - any % HOT_ONE_IN;
  }

  private Phase phase() {
    return new Phase(1, trial.chunk(), CAPS * trial.plan.capNanos());
  }

  private void gets(Row row, LongUnaryOperator order) throws Exception {
    trial.step(row.text());
    Phase.Operations gets = new Calls.Gets(store, data, ledger::version, ledger::version, order);
    phase().run(Phase.FOREVER, _ -> gets);
    double before = ProcessUsage.bytesRead();
    emit(row, phase().run(Phase.FOREVER, _ -> gets).result(1, 0), before);
  }

  private void overwrites() throws Exception {
    trial.step(Row.COLD_OVERWRITE.text());
    Permutation order = trial.shuffled(1);
    double before = ProcessUsage.bytesRead();
    Phase.Totals puts =
        phase().run(data.entries(), _ -> Calls.puts(store, data, ledger, 2, order::at));
    emit(Row.COLD_OVERWRITE, puts.result(1, 0), before);
  }

  /** The scan also reads every write back. */
  private void scan() throws IOException {
    trial.step(Row.COLD_SCAN.text());
    ScanCheck check = ScanCheck.all(data, ledger, trial.kind.ordered(), false);
    double before = ProcessUsage.bytesRead();
    long start = System.nanoTime();
    store.scan(false, check);
    check.end();
    double seconds = (System.nanoTime() - start - check.checkNanos()) / 1e9;
    Result result =
        Result.EMPTY
            .with(Metric.RATE, (double) data.entries() / seconds)
            .with(Metric.SECONDS, seconds)
            .with(Metric.MEASURED, (double) data.entries());
    emit(Row.COLD_SCAN, result, before);
  }

  private void emit(Row row, Result result, double bytesBefore) {
    double bytes = ProcessUsage.bytesRead() - bytesBefore;
    hasCounted |= bytes > 0;
    double kib = bytes / 1024 / result.get(Metric.MEASURED);
    trial.emit(row, result.with(Metric.READ, hasCounted ? kib : Double.NaN));
  }
}
