package dev.quoin.kv.bench.workload;

import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the selected workloads on one contender, sequentially, in this process.
 *
 * <p>One store is loaded in random order and then used for the reads, scans, compaction, mixed
 * workload, overwrites and reopening. Sequential puts, batches and durable puts each get a new,
 * empty store, which is removed afterwards. Every value read is verified.
 */
public final class StoreRun {
  static final int CHUNK = 512;
  private static final int BATCH = 10;
  private static final int WRITERS = 64;
  private static final int DURABLE_CHUNK = 2;

  /**
   * The batch size for finishing a load. It is large because stores that write whole pages per
   * commit would otherwise take minutes.
   */
  private static final int LOAD_BATCH = 5_000;

  /** The time limit for finishing a load in batches, as a multiple of the workload time limit. */
  private static final int LOAD_TIMEOUT = 10;

  private final ContenderKind kind;
  private final RunPlan plan;
  private final Path directory;
  private final Consumer<String> progress;
  private final Consumer<Measurement> results;
  private final Dataset data;
  private String lastStep = "";

  /**
   * Creates a run.
   *
   * @param directory an existing, empty directory for the stores, which is left empty
   * @param progress receives one line per step
   * @param results receives each row as soon as it is measured
   */
  public StoreRun(
      ContenderKind kind,
      RunPlan plan,
      Path directory,
      Consumer<String> progress,
      Consumer<Measurement> results) {
    this.kind = kind;
    this.plan = plan;
    this.directory = directory;
    this.progress =
        line -> {
          lastStep = line;
          progress.accept(line);
        };
    this.results = results;
    this.data = new Dataset(plan.keys(), plan.keyBytes(), plan.valueBytes(), plan.seed());
  }

  /** Warms up with a small data set, then runs the workloads. */
  public void run() throws Exception {
    if (plan.warmupKeys() > 0) {
      progress.accept("warming up");
      new StoreRun(kind, plan.warmUp(), directory, step -> {}, row -> {}).stores();
    }
    stores();
  }

  private void stores() throws Exception {
    if (!kind.supports(plan.durability())) {
      for (String row : Rows.STORES) {
        if (!row.startsWith("durable") && chosen(row)) {
          fail(row, "durability " + plan.durability() + " is not supported");
        }
      }
    } else {
      attempt(Rows.SEQ_PUT, "seqput", () -> sequential(Rows.SEQ_PUT));
      if (List.of("put", "get", "miss", "scan", "mixed", "overwrite", "reopen").stream()
          .anyMatch(plan::has)) {
        attempt(Rows.RUN, null, this::loadedStore);
      }
      attempt(Rows.BATCH, "batch", this::batch);
    }
    if (plan.has("durable") && !kind.supports(Durability.SYNC)) {
      emit(Rows.DURABLE_1, Durability.SYNC, 1, Map.of(), "durability SYNC is not supported");
      emit(Rows.DURABLE_64, Durability.SYNC, WRITERS, Map.of(), "durability SYNC is not supported");
    } else {
      attempt(Rows.DURABLE_1, "durable", () -> durable(Rows.DURABLE_1, 1));
      attempt(Rows.DURABLE_64, "durable", () -> durable(Rows.DURABLE_64, WRITERS));
    }
  }

  private boolean chosen(String row) {
    return plan.workloads().stream()
        .anyMatch(workload -> Rows.WORKLOADS.getOrDefault(workload, List.of()).contains(row));
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs a step if its workload is selected. A failure becomes a row, so later steps still run. */
  private void attempt(String row, @Nullable String workload, Step step) throws Exception {
    if (workload != null && !plan.has(workload)) {
      return;
    }
    try {
      step.run();
    } catch (Exception | OutOfMemoryError e) {
      fail(row, "%s (during: %s)".formatted(describe(e), lastStep));
      if (e instanceof InterruptedException) {
        throw e;
      }
    } finally {
      Directories.remove(directory.resolve("store"));
    }
  }

  private static String describe(Throwable e) {
    return e instanceof KvException failure
        ? failure.code() + ": " + failure.getMessage()
        : e.toString();
  }

  private Contender open(Durability durability) throws IOException {
    Path store = Files.createDirectories(directory.resolve("store"));
    return kind.opener()
        .open(
            new ContenderKind.Setup(
                store,
                durability,
                plan.keys(),
                plan.keyBytes(),
                plan.valueBytes(),
                Runtime.getRuntime().maxMemory()));
  }

  private void sequential(String row) throws Exception {
    try (Contender store = open(plan.durability())) {
      progress.accept(row);
      Phase.Result result =
          new Phase(1, CHUNK, plan.capNanos())
              .run(plan.keys(), t -> Calls.puts(store, data, CHUNK, 1, (round, i) -> i));
      emit(row, 1, flushed(store, result.metrics(1, 0)));
    }
  }

  private void batch() throws Exception {
    Permutation order = data.shuffled(5);
    try (Contender store = open(plan.durability())) {
      progress.accept(Rows.BATCH);
      int slots = CHUNK / BATCH;
      Phase.Result result =
          new Phase(1, slots, plan.capNanos())
              .run(
                  (plan.keys() + BATCH - 1) / BATCH,
                  t -> Calls.batches(store, data, slots, BATCH, order));
      emit(Rows.BATCH, 1, flushed(store, result.metrics(BATCH, 0)));
    }
  }

  private void durable(String row, int writers) throws Exception {
    Permutation order = data.shuffled(6);
    try (Contender store = open(Durability.SYNC)) {
      progress.accept(row);
      Phase.Result result =
          new Phase(writers, DURABLE_CHUNK, (long) (plan.durableSeconds() * 1e9))
              .run(
                  plan.keys(),
                  t -> Calls.puts(store, data, DURABLE_CHUNK, 1, (round, i) -> order.at(i)));
      emit(row, Durability.SYNC, writers, result.metrics(1, 0), null);
    }
  }

  private static Map<Metric, Double> flushed(Contender store, Map<Metric, Double> metrics)
      throws IOException {
    long start = System.nanoTime();
    if (store.sync()) {
      metrics.put(Metric.FLUSH, (System.nanoTime() - start) / 1e9);
    }
    return metrics;
  }

  /** Loads a store in random order and runs the workloads that need a full store. */
  private void loadedStore() throws Exception {
    Contender store = open(plan.durability());
    try {
      progress.accept("put, shuffled");
      load(store);
      LoadedStore loaded = new LoadedStore(kind, plan, directory, data, progress, this::emit);
      loaded.reads(store);
      loaded.scans(store);
      loaded.mixed(store);
      loaded.overwrite(store);
    } catch (Exception | Error e) {
      try {
        store.close();
      } catch (Exception | Error second) {
        e.addSuppressed(second);
      }
      throw e;
    }
    store.close();
    if (plan.has("reopen")) {
      reopen();
    }
  }

  private void load(Contender store) throws Exception {
    Permutation order = data.shuffled(1);
    Phase.Result result =
        new Phase(1, CHUNK, plan.capNanos())
            .run(plan.keys(), t -> Calls.puts(store, data, CHUNK, 1, (round, i) -> order.at(i)));
    Map<Metric, Double> metrics = result.metrics(1, 0);
    if (result.calls() < plan.keys()) {
      progress.accept(
          "put reached the time limit after "
              + result.calls()
              + " keys; loading the rest in batches");
      // Start with the first incomplete batch, so that no key is skipped.
      long done = result.calls() / LOAD_BATCH;
      Phase.Operations batches = Calls.batches(store, data, 1, LOAD_BATCH, order);
      long began = System.nanoTime();
      for (long i = done; i * LOAD_BATCH < plan.keys(); i++) {
        if (System.nanoTime() - began > LOAD_TIMEOUT * plan.capNanos()) {
          emitPut(metrics);
          throw new IllegalStateException(
              "loading the remaining keys took more than %s times --cap-seconds; %s of %s keys were written"
                  .formatted(LOAD_TIMEOUT, i * LOAD_BATCH, plan.keys()));
        }
        batches.prepare(0, i);
        batches.run(0);
      }
    }
    flushed(store, metrics);
    Path files = directory.resolve("store");
    metrics.put(Metric.DISK, Directories.allocatedBytes(files));
    metrics.put(Metric.APPARENT, (double) Directories.apparentBytes(files));
    metrics.put(Metric.INDEX, store.indexBytesPerKey());
    emitPut(metrics);
  }

  private void emitPut(Map<Metric, Double> metrics) {
    if (plan.has("put")) {
      emit(Rows.PUT, 1, metrics);
    }
  }

  private void reopen() throws Exception {
    progress.accept("reopen");
    byte[] key = data.key(plan.keys() / 2);
    long start = System.nanoTime();
    try (Contender store = open(plan.durability())) {
      if (!store.get(
          store.key(key),
          (array, offset, length) -> data.check(plan.keys() / 2, array, offset, length))) {
        throw new IllegalStateException("entry " + plan.keys() / 2 + " has no value");
      }
      double seconds = (System.nanoTime() - start) / 1e9;
      Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
      metrics.put(Metric.SECONDS, seconds);
      metrics.put(Metric.INDEX, store.indexBytesPerKey());
      emit(Rows.REOPEN, 1, metrics);
    }
  }

  private void emit(String row, int threads, Map<Metric, Double> metrics) {
    metrics.values().removeIf(value -> value.isNaN());
    emit(row, plan.durability(), threads, metrics, null);
  }

  private void emit(
      String row,
      Durability durability,
      int threads,
      Map<Metric, Double> metrics,
      @Nullable String problem) {
    results.accept(
        new Measurement(
            kind.name(),
            row,
            plan.valueBytes(),
            durability,
            threads,
            plan.repeat(),
            metrics,
            problem));
  }

  private void fail(String row, String problem) {
    emit(row, plan.durability(), 1, Map.of(), problem);
  }
}
