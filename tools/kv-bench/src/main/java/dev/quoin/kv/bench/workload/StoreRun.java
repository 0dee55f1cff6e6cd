package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs the selected workloads other than the mixes on one contender, in this process.
 *
 * <p>One store is loaded in random order and then used for the scans, compaction, reads, overwrites
 * and reopening. Sequential puts, batches, the queue and durable puts each get a new, empty store.
 * Every value read is verified, and every write is read back.
 */
public final class StoreRun {
  private static final int BATCH = 10;
  private static final int DURABLE_CHUNK = 2;
  private static final int LOAD_CAPS = 3;
  private static final int MAX_WARM_UPS = 6;

  /** No further pass of the warm-up begins after this many times the limit of a workload. */
  private static final int WARM_UP_CAPS = 40;

  /** The gain in the geometric mean of all rates below which the warm-up ends. */
  private static final double STEADY = 1.1;

  private final Trial trial;
  private final RunPlan plan;
  private final Dataset data;

  private StoreRun(Trial trial) {
    this.trial = trial;
    this.plan = trial.plan;
    this.data = trial.data;
  }

  /** Returns whether this class measures a row. The others need processes of their own. */
  public static boolean runs(Row row) {
    return !row.isMix() && !row.isIn(List.of("aged", "cold"));
  }

  /** Warms up with a part of the data, then runs the workloads. */
  public static void run(Trial trial) throws Exception {
    if (trial.plan.warmupKeys() > 0) {
      trial.step("warming up");
      warmUp(trial);
    }
    trial.probe();
    if (!trial.hasFailed()) {
      new StoreRun(trial).stores();
    }
  }

  /** Repeats all workloads until a pass is hardly faster than the one before. */
  private static void warmUp(Trial trial) throws Exception {
    double previous = 0;
    long start = System.nanoTime();
    for (int pass = 0; pass < MAX_WARM_UPS && !trial.hasFailed(); pass++) {
      DoubleSummaryStatistics logarithms = new DoubleSummaryStatistics();
      run(trial.warmUp(rate -> logarithms.accept(Math.log(rate))));
      double meanRate = Math.exp(logarithms.getAverage());
      if (meanRate < STEADY * previous
          || System.nanoTime() - start > WARM_UP_CAPS * trial.plan.capNanos()) {
        return;
      }
      previous = meanRate;
    }
  }

  private void stores() throws Exception {
    attempt(Row.SEQPUT, this::sequential);
    if (Stream.of(
            Row.PUT,
            Row.GET,
            Row.MISS,
            Row.SCAN,
            Row.OVERWRITE,
            Row.REOPEN,
            Row.SHORT_SCAN,
            Row.SCAN_AFTER_WRITES,
            Row.DELETE)
        .anyMatch(plan::has)) {
      trial.attempt(Row.RUN, this::loadedStore);
    }
    attempt(Row.BATCH, this::batch);
    attempt(Row.QUEUE, this::queue);
    attempt(Row.DURABLE_1, () -> durable(Row.DURABLE_1));
    attempt(Row.DURABLE_64, () -> durable(Row.DURABLE_64));
  }

  private void attempt(Row row, Trial.Step step) throws InterruptedException {
    if (plan.has(row)) {
      trial.step(row.text());
      trial.attempt(row, step);
    }
  }

  private void sequential() throws Exception {
    Ledger ledger = new Ledger(data);
    try (Contender store = trial.create(plan.durability())) {
      Phase.Totals puts =
          trial
              .phase(Row.SEQPUT)
              .run(data.entries(), t -> Calls.puts(store, data, ledger, 1, i -> i));
      emitVerified(Row.SEQPUT, Trial.flushed(store, puts.result(1, 0)), store, ledger);
    }
  }

  private void batch() throws Exception {
    Ledger ledger = new Ledger(data);
    Permutation order = trial.shuffled(5);
    try (Contender store = trial.create(plan.durability())) {
      Phase.Totals batches =
          new Phase(1, Math.max(1, trial.chunk() / BATCH), plan.capNanos())
              .run(
                  Math.ceilDiv(data.entries(), BATCH),
                  t -> Calls.batches(store, data, ledger, BATCH, order));
      emitVerified(Row.BATCH, Trial.flushed(store, batches.result(BATCH, 0)), store, ledger);
    }
  }

  private void queue() throws Exception {
    Ledger ledger = new Ledger(data);
    try (Contender store = trial.create(plan.durability())) {
      trial.requireOrder();
      QueueCalls calls = new QueueCalls(store, data, ledger);
      Phase.Totals jobs = new Phase(1, 1, plan.capNanos()).run(calls.fill(), t -> calls);
      emitVerified(Row.QUEUE, jobs.result(1, 0), store, ledger);
    }
  }

  private void durable(Row row) throws Exception {
    Ledger ledger = new Ledger(data);
    Permutation order = trial.shuffled(6);
    try (Contender store = trial.create(Durability.SYNC)) {
      Phase.Totals puts =
          new Phase(trial.threads(row), DURABLE_CHUNK, (long) (plan.durableSeconds() * 1e9))
              .run(data.entries(), t -> Calls.puts(store, data, ledger, 1, order::at));
      emitVerified(row, puts.result(1, 0), store, ledger);
    }
  }

  private void emitVerified(Row row, Result result, Contender store, Ledger ledger)
      throws Exception {
    trial.verify(store, ledger::version);
    trial.emit(row, result);
  }

  /** Loads a store in random order and runs the workloads that need a full store. */
  private void loadedStore() throws Exception {
    Ledger ledger = new Ledger(data);
    LoadedStore loaded;
    try (Contender store = trial.create(plan.durability())) {
      load(store, ledger);
      loaded = new LoadedStore(trial, store, ledger);
      loaded.run();
    }
    attempt(Row.REOPEN, loaded::reopen);
  }

  private void load(Contender store, Ledger ledger) throws Exception {
    trial.step("put, shuffled");
    Permutation order = trial.shuffled(1);
    // The load gets more time than other workloads, so that it outgrows the write buffers.
    Phase.Totals puts =
        new Phase(1, trial.chunk(), LOAD_CAPS * plan.capNanos())
            .run(data.entries(), t -> Calls.puts(store, data, ledger, 1, order::at));
    Result result = puts.result(1, 0);
    try {
      trial.writeInBulk(store, order::at, puts.calls(), 1);
      result = trial.sized(store, Trial.flushed(store, result));
      LongStream.range(0, data.entries()).forEach(ordinal -> ledger.record(ordinal, 1));
      trial.verify(store, ledger::version);
    } finally {
      if (plan.has(Row.PUT)) {
        trial.emit(Row.PUT, result);
      }
    }
  }
}
