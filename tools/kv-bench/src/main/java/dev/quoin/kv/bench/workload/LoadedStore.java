package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** The workloads that run on a fully loaded store. */
final class LoadedStore {
  /** The chunk size for background reads, which is small so that they stop promptly. */
  private static final int SHORT_CHUNK = 64;

  /** The minimum number of reads during compaction for the result to be reported. */
  private static final int MIN_READS = 1_000;

  /** Small stores are read repeatedly up to this many entries, so that a run is not too short. */
  private static final int MIN_OPERATIONS = 200_000;

  private static final int SHORT_SCAN_ENTRIES = 20;

  /** The version that the last of the overwrites stores. */
  private static final int LAST_VERSION = 5;

  private final Trial trial;
  private final RunPlan plan;
  private final Dataset data;
  private final Contender store;
  private final long operations;

  private final Ledger ledger;

  LoadedStore(Trial trial, Contender store, Ledger ledger) {
    this.ledger = ledger;
    this.trial = trial;
    this.plan = trial.plan;
    this.data = trial.data;
    this.store = store;
    this.operations = Math.max(data.entries(), MIN_OPERATIONS);
  }

  void run() throws Exception {
    Permutation order = trial.shuffled(2);
    if (plan.has(Row.SCAN)) {
      scans(Row.SCAN, Row.SCAN_REVERSE);
      trial.step("settle");
      emitSettled(Row.SETTLE, settle());
      scans(Row.SCAN_SETTLED, Row.SCAN_REVERSE_SETTLED);
    } else if (Stream.of(Row.GET, Row.MISS, Row.SHORT_SCAN).anyMatch(plan::has)) {
      trial.step("settle");
      store.settle();
    }
    if (plan.has(Row.GET)) {
      readInTurns(Row.GET, gets(order), trial.chunk(), array(data.valueBytes()));
    }
    if (plan.has(Row.MISS)) {
      readInTurns(Row.MISS, Calls.misses(store, data, order), trial.chunk(), 0);
    }
    if (plan.has(Row.SHORT_SCAN)) {
      trial.attempt(Row.SHORT_SCAN, () -> shortScans(order));
    }
    if (plan.has(Row.OVERWRITE)) {
      overwrite();
    }
    if (plan.has(Row.SCAN_AFTER_WRITES)) {
      afterWrites(Row.GET_ALL_AFTER_WRITES, 2, Calls.pairs(store, data, ledger, order));
      trial.attempt(
          Row.SCAN_AFTER_WRITES,
          () -> {
            trial.requireOrder();
            afterWrites(
                Row.SCAN_AFTER_WRITES,
                SHORT_SCAN_ENTRIES,
                Calls.shortScans(store, data, ledger, SHORT_SCAN_ENTRIES, order));
          });
    }
    if (plan.has(Row.DELETE)) {
      trial.step("delete");
      Phase.Totals deletes =
          trial
              .phase(Row.DELETE)
              .run(data.entries() / 2, t -> Calls.deletes(store, data, ledger, trial.shuffled(11)));
      trial.verify(store, ledger::version);
      trial.emit(Row.DELETE, deletes.result(1, 0));
    }
    if (plan.has(Row.OVERWRITE) || plan.has(Row.DELETE)) {
      trial.step("verify a scan after the changes");
      ScanCheck check = ScanCheck.all(data, ledger, trial.kind.ordered(), false);
      store.scan(false, check);
      check.end();
    }
  }

  private void afterWrites(Row row, int entries, Phase.Operations reads) throws Exception {
    trial.step(row.text());
    Phase.Totals totals =
        new Phase(1, 1, plan.capNanos() / 2)
            .run(
                operations / ReadsAfterWrites.WRITES_PER_READ,
                t -> new ReadsAfterWrites(store, data, ledger, trial.shuffled(12), reads));
    trial.emit(row, totals.result(1, entries * array(data.valueBytes())));
  }

  private void shortScans(Permutation order) throws Exception {
    trial.requireOrder();
    readInTurns(
        Row.SHORT_SCAN,
        Calls.shortScans(store, data, ledger, SHORT_SCAN_ENTRIES, order),
        Math.max(1, trial.chunk() / SHORT_SCAN_ENTRIES),
        SHORT_SCAN_ENTRIES * (array(data.valueBytes()) + array(data.keyBytes())));
  }

  /** Measures reads of the compacted store, in turns with the other contenders. */
  private void readInTurns(Row row, Phase.Operations reads, int chunk, double returnedBytes)
      throws Exception {
    trial.step(row.text());
    // Compaction has replaced the files, so the store's caches are empty.
    long warmed = new Phase(1, chunk, plan.capNanos() / 2).run(operations, _ -> reads).calls();
    Phase.Totals totals =
        trial.inTurns(
            row,
            plan.capSeconds(),
            (seconds, earlier) ->
                new Phase(1, chunk, (long) (seconds * 1e9))
                    .run(Phase.FOREVER, _ -> Calls.from(warmed + earlier, reads)));
    trial.emit(row, totals.result(1, returnedBytes));
  }

  /** Measures the reopening of the store, which the caller has closed. */
  void reopen() throws Exception {
    trial.reopen(Row.REOPEN, ledger::version);
  }

  private Phase.Operations gets(Permutation order) {
    return gets(order, 0);
  }

  private Phase.Operations gets(Permutation order, int newest) {
    return new Calls.Gets(
        store, data, ledger::version, _ -> newest, i -> order.at(i % data.entries()));
  }

  /** Returns the heap size of an array: a 16-byte header plus the content, aligned to 8 bytes. */
  private static double array(int bytes) {
    return (16 + bytes + 7) / 8 * 8;
  }

  private void scans(Row forward, Row reverse) throws Exception {
    scan(forward, false);
    if (trial.kind.ordered()) {
      scan(reverse, true);
    }
  }

  /** Measures full scans. The rate counts entries, and there are no latencies. */
  private void scan(Row row, boolean reverse) throws Exception {
    trial.step(row.text());
    long[] checkNanos = new long[1];
    Phase.Totals scans =
        new Phase(1, 1, plan.capNanos() / 4)
            .run(
                operations / data.entries(),
                t ->
                    index -> {
                      ScanCheck check = ScanCheck.all(data, ledger, trial.kind.ordered(), reverse);
                      store.scan(reverse, check);
                      check.end();
                      checkNanos[0] += check.checkNanos();
                    })
            .minus(checkNanos[0]);
    Result result =
        scans.result(
            Math.toIntExact(data.entries()), array(data.valueBytes()) + array(data.keyBytes()));
    for (Metric latency : List.of(Metric.P50, Metric.P95, Metric.P99, Metric.P999, Metric.MAX)) {
      result = result.with(latency, Double.NaN);
    }
    trial.emit(row, result.with(Metric.SECONDS, scans.seconds() / (double) scans.calls()));
  }

  /** Runs compaction to completion and returns its duration in seconds. */
  private double settle() throws IOException {
    long start = System.nanoTime();
    store.settle();
    return (System.nanoTime() - start) / 1e9;
  }

  /** Reports the size after compaction. Waits first, as stores delete old files lazily. */
  private void emitSettled(Row row, double seconds) throws Exception {
    Directories.awaitStableSize(
        trial.files(), Duration.ofNanos(Math.min(plan.capNanos() / 2, 500_000_000)));
    trial.emit(row, trial.sized(store, Result.EMPTY.with(Metric.SECONDS, seconds)));
  }

  /**
   * Overwrites every key three times while a second thread reads. Then measures reads during the
   * compaction that follows, and on the idle store.
   */
  private void overwrite() throws Exception {
    trial.step("overwrite every key three times");
    long entries = data.entries();
    Permutation[] orders = {trial.shuffled(7), trial.shuffled(8), trial.shuffled(9)};
    Phase.Totals reads =
        readDuring(() -> {
          Phase.Totals writes =
              trial
                  .phase(Row.OVERWRITE)
                  .run(
                      3 * entries,
                      t ->
                          Calls.puts(
                              store,
                              data,
                              ledger,
                              3,
                              i -> orders[(int) (i / entries)].at(i % entries)));
          trial.emit(Row.OVERWRITE, trial.sized(store, writes.result(1, 0)));
        });
    trial.verify(store, ledger::version);
    trial.emit(Row.GET_WHILE_OVERWRITING, reads.result(1, array(data.valueBytes())));

    trial.step("compact after overwriting, with concurrent reads");
    double[] seconds = new double[1];
    reads = readDuring(() -> seconds[0] = settle());
    // A store without compaction returns at once, leaving too few reads to be meaningful.
    if (reads.calls() >= MIN_READS) {
      trial.emit(Row.GET_WHILE_COMPACTING, reads.result(1, array(data.valueBytes())));
    }
    emitSettled(Row.SETTLE_OVERWRITTEN, seconds[0]);

    trial.step("read from the idle store");
    reads =
        new Phase(1, SHORT_CHUNK, Math.min(plan.capNanos() / 2, 2_000_000_000L))
            .run(Phase.FOREVER, t -> gets(trial.shuffled(10)));
    trial.emit(Row.GET_AT_REST, reads.result(1, array(data.valueBytes())));
  }

  /** Reads on a second thread while a step runs. */
  private Phase.Totals readDuring(Trial.Step step) throws Exception {
    Phase phase = new Phase(1, SHORT_CHUNK, Phase.FOREVER);
    Phase.Operations gets = gets(trial.shuffled(10), LAST_VERSION);
    FutureTask<Phase.Totals> reads = new FutureTask<>(() -> phase.run(Phase.FOREVER, t -> gets));
    Thread reader = new Thread(reads, "reader");
    reader.start();
    try {
      step.run();
    } finally {
      phase.stop();
      reader.join();
    }
    try {
      return reads.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}
