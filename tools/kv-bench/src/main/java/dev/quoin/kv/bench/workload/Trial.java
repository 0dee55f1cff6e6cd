package dev.quoin.kv.bench.workload;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongToIntFunction;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One contender in this process: opens its stores, and labels and reports its results. */
public final class Trial {
  /** The size of a bulk write. Stores that write whole pages per commit need large ones. */
  private static final int BULK_ENTRIES = 5_000;

  /** The most data in a bulk write, or in the operations that a thread prepares at once. */
  static final int MAX_PREPARED_BYTES = 8 << 20;

  private static final int PROBED_ENTRIES = 10;

  /** A measurement that the store does not offer, which is not a failure. */
  static final class Skipped extends Exception {
    Skipped(String reason) {
      super(reason);
    }
  }

  interface Step {
    void run() throws Exception;
  }

  /** One turn of a workload, whose earlier turns have made {@code earlierCalls}. */
  interface Turn {
    Phase.Totals take(double seconds, long earlierCalls) throws IOException, InterruptedException;
  }

  final ContenderKind kind;
  final RunPlan plan;
  final Dataset data;
  private final @Nullable Mix mix;
  private final Path directory;
  private final Referee referee;
  private final Consumer<String> progress;
  private final Consumer<Result> results;
  private String lastStep = "opening the store";
  private boolean persistent = true;
  private boolean failed;

  /**
   * Creates a trial.
   *
   * @param mix the mix, if this trial is for a {@link MixRun}
   * @param directory an existing directory for the stores
   * @param progress receives one line per step
   * @param results receives each row as soon as it is measured
   */
  public Trial(
      ContenderKind kind,
      RunPlan plan,
      Dataset data,
      @Nullable Mix mix,
      Path directory,
      Referee referee,
      Consumer<String> progress,
      Consumer<Result> results) {
    this.kind = kind;
    this.plan = plan;
    this.data = data;
    this.mix = mix;
    this.directory = directory;
    this.referee = referee;
    this.progress = progress;
    this.results = results;
  }

  /** Returns a short trial on a part of the data, which reports only its rates and failures. */
  Trial warmUp(DoubleConsumer rates) {
    Consumer<Result> failures =
        result -> {
          if (result.hasErrors()) {
            failed = true;
            results.accept(result);
          } else if (result.get(Metric.RATE) > 0) {
            rates.accept(result.get(Metric.RATE));
          }
        };
    Dataset part = data.first(plan.warmupKeys());
    Trial warmUp =
        new Trial(kind, plan.warmUp(), part, mix, directory, Referee.ALONE, _ -> {}, failures);
    warmUp.persistent = persistent;
    return warmUp;
  }

  /**
   * Reopens a store with a few entries. This shows whether the contender keeps data at all, and
   * loads its classes and libraries before anything is measured.
   */
  void probe() throws Exception {
    if (kind.supports(plan.durability())) {
      attempt(
          Row.RUN,
          () -> {
            Path files = directory.resolve("probe");
            long written = Math.min(PROBED_ENTRIES, data.entries());
            try (Contender store = open(files, plan.durability())) {
              for (long i = 0; i < written; i++) {
                store.put(store.key(data.key(i)), store.value(data.value(i, 1), data.expires(i)));
              }
            }
            int kept = 0;
            try (Contender store = open(files, plan.durability())) {
              for (long i = 0; i < written; i++) {
                long ordinal = i;
                if (store.get(
                    store.key(data.key(i)),
                    (array, offset, length) -> data.check(ordinal, 1, 1, array, offset, length))) {
                  kept++;
                }
              }
            }
            persistent = kept > 0;
            if (persistent && kept < written) {
              throw new IllegalStateException(
                  "the store kept only %s of %s entries when it was closed"
                      .formatted(kept, written));
            }
            Directories.remove(files);
          });
    }
  }

  boolean hasFailed() {
    return failed;
  }

  private void requirePersistence() throws Skipped {
    if (!persistent) {
      throw new Skipped("the store loses its data when it is closed");
    }
  }

  void requireOrder() throws Skipped {
    if (!kind.ordered()) {
      throw new Skipped("the store does not order its keys");
    }
  }

  void step(String step) {
    lastStep = step;
    progress.accept(step);
  }

  /** Runs a step. A failure becomes a row, so that later steps still run. */
  void attempt(Row row, Step step) throws InterruptedException {
    try {
      step.run();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception | OutOfMemoryError e) {
      KvException known = e instanceof KvException failure ? failure : null;
      if (e instanceof Skipped || (known != null && known.code() == ErrorCode.UNSUPPORTED)) {
        emit(row, Result.EMPTY.withProblem(e.getMessage()));
      } else {
        failed = true;
        String cause = known == null ? e.toString() : known.code() + ": " + explain(known);
        emit(row, Result.failed(cause + " (during: " + lastStep + ")"));
      }
    }
  }

  /** The store's own advice, to delete entries, does not fit a benchmark. */
  private static String explain(KvException failure) {
    return failure.code() == ErrorCode.NO_SPACE
        ? "the disk is full; choose another with --data, or write less with --keys, --duration or --rate"
        : String.valueOf(failure.getMessage());
  }

  void emit(Row row, Result result) {
    Map<Label, Object> labels =
        new EnumMap<>(row.labels(kind.name(), data.valueBytes(), plan.durability()));
    labels.put(Label.THREADS, threads(row));
    if (mix != null && row == mix.row()) {
      labels.put(Label.LOAD, mix.describe());
    }
    String caveat = kind.caveat();
    if (!persistent) {
      caveat = "keeps its data only in memory" + (caveat.isEmpty() ? "" : "; " + caveat);
    }
    if (!caveat.isEmpty()) {
      labels.put(Label.CAVEAT, caveat);
    }
    results.accept(result.with(labels));
  }

  int threads(Row row) {
    return mix != null ? mix.threads() : row == Row.DURABLE_64 ? 64 : 1;
  }

  Path files() {
    return directory.resolve("store");
  }

  /** Replaces the store with an empty one. A store in memory cannot sync, whatever it accepts. */
  Contender create(Durability durability) throws IOException, Skipped {
    if (durability == Durability.SYNC) {
      requirePersistence();
    }
    Directories.remove(files());
    return open(files(), durability);
  }

  Contender open(Path files, Durability durability) throws IOException, Skipped {
    if (!kind.supports(durability)) {
      throw new Skipped("durability " + durability + " is not supported");
    }
    return kind.opener()
        .open(
            new ContenderKind.Setup(
                Files.createDirectories(files),
                durability,
                data.entries(),
                data.keyBytes(),
                data.valueBytes(),
                data.maxValueBytes(),
                data.isUniform() && (mix == null || !mix.has(Mix.Call.INSERT))));
  }

  /** Returns a random order of all ordinals. Each value of {@code pass} gives a different order. */
  Permutation shuffled(int pass) {
    return new Permutation(data.entries(), Permutation.mix(plan.seed() + pass));
  }

  /** Returns a phase for a row that stops at the time limit. */
  Phase phase(Row row) {
    return new Phase(threads(row), chunk(), plan.capNanos());
  }

  /** Runs a workload that only reads, in turns with the other contenders. */
  Phase.Totals inTurns(Row row, double seconds, Turn turn)
      throws IOException, InterruptedException {
    Phase.Totals[] totals = {new Phase.Totals(0, 0, 0, 0, 0, new Histogram(3))};
    referee.giveTurns(
        row, seconds, length -> totals[0] = totals[0].plus(turn.take(length, totals[0].calls())));
    return totals[0];
  }

  /** Syncs a store, and adds the time that this takes to a result. */
  static Result flushed(Contender store, Result result) throws IOException {
    long start = System.nanoTime();
    return store.sync() ? result.with(Metric.FLUSH, (System.nanoTime() - start) / 1e9) : result;
  }

  /** Returns the number of operations that a thread prepares at once. */
  int chunk() {
    return Math.max(1, Math.min(Phase.CHUNK, MAX_PREPARED_BYTES / Math.max(1, data.valueBytes())));
  }

  /**
   * Writes a version of the entries from position {@code from} of an order on, in large batches.
   */
  void writeInBulk(Contender store, LongUnaryOperator order, long from, int version)
      throws IOException, Skipped {
    double seconds =
        Math.max(60, 10 * Math.max(plan.capSeconds(), mix == null ? 0 : mix.seconds()));
    long began = System.nanoTime();
    for (long next = from; next < data.entries(); ) {
      if (System.nanoTime() - began > seconds * 1e9) {
        throw new Skipped(
            "only %s of %s keys were written in %s s; raise --cap-seconds or lower --keys"
                .formatted(next, data.entries(), Math.round(seconds)));
      }
      List<Object> keys = new ArrayList<>();
      List<Object> values = new ArrayList<>();
      long bytes = 0;
      while (next < data.entries() && keys.size() < BULK_ENTRIES && bytes < MAX_PREPARED_BYTES) {
        long ordinal = order.applyAsLong(next++);
        byte[] value = data.value(ordinal, version);
        keys.add(store.key(data.key(ordinal)));
        values.add(store.value(value, data.expires(ordinal)));
        bytes += value.length;
      }
      store.batch(keys, values);
    }
  }

  /** Adds the size of the store's files and of its index to a result. */
  Result sized(Contender store, Result result) throws IOException, InterruptedException {
    double disk = persistent ? Directories.allocatedBytes(files()) : Double.NaN;
    return result
        .with(Metric.DISK, disk)
        .with(Metric.APPARENT, (double) Directories.apparentBytes(files()))
        .with(
            Metric.AMPLIFICATION,
            disk / (double) data.entries() / (data.keyBytes() + data.valueBytes()))
        .with(Metric.INDEX, store.indexBytesPerKey());
  }

  /** Opens the store, reports the time until its first read, and then verifies every entry. */
  void reopen(Row row, LongToIntFunction versions) throws Exception {
    requirePersistence();
    long start = System.nanoTime();
    try (Contender store = open(files(), plan.durability())) {
      var _ = store.get(store.key(data.key(data.entries() / 2)), (array, offset, length) -> {});
      double seconds = (System.nanoTime() - start) / 1e9;
      verify(store, versions);
      emit(
          row,
          Result.EMPTY.with(Metric.SECONDS, seconds).with(Metric.INDEX, store.indexBytesPerKey()));
    }
  }

  /** Reads every key that was written, and checks that it has the version of a {@link Ledger}. */
  void verify(Contender store, LongToIntFunction versions) throws Exception {
    new Phase(1, chunk(), Phase.FOREVER)
        .run(
            data.entries(),
            t -> new Calls.Gets(store, data, versions, versions, ordinal -> ordinal));
  }
}
