package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** The workloads that run on a fully loaded store. */
record LoadedStore(
    ContenderKind kind,
    RunPlan plan,
    Path directory,
    Dataset data,
    Consumer<String> progress,
    LoadedStore.Emitter rows) {
  private static final int CHUNK = StoreRun.CHUNK;

  /** The chunk size for background reads, which is small so that they stop promptly. */
  private static final int SHORT_CHUNK = 64;

  /** The minimum number of reads during compaction for the result to be reported. */
  private static final int MIN_READS = 1_000;

  private static final long FOREVER = Long.MAX_VALUE / 4;

  /** Receives each result row. */
  @FunctionalInterface
  interface Emitter {
    void emit(String row, int threads, Map<Metric, Double> metrics);
  }

  /**
   * Returns the heap size of a value's array: a 16-byte header plus the value, aligned to 8 bytes.
   */
  private double valueArray() {
    return (16 + plan.valueBytes() + 7) / 8 * 8;
  }

  void reads(Contender store) throws Exception {
    Permutation order = data.shuffled(2);
    if (plan.has("get")) {
      progress.accept("get, shuffled");
      // Warm up the page cache and the store's caches before measuring.
      new Phase(1, CHUNK, plan.capNanos())
          .run(
              Math.max(1, plan.keys() / 10), t -> Calls.gets(store, data, CHUNK, data.shuffled(3)));
      Phase.Result result =
          new Phase(1, CHUNK, plan.capNanos())
              .run(plan.keys(), t -> Calls.gets(store, data, CHUNK, order));
      rows.emit(Rows.GET, 1, result.metrics(1, valueArray()));
    }
    if (plan.has("miss")) {
      progress.accept("miss");
      Phase.Result result =
          new Phase(1, CHUNK, plan.capNanos())
              .run(plan.keys(), t -> Calls.misses(store, data, CHUNK, order));
      rows.emit(Rows.MISS, 1, result.metrics(1, 0));
    }
  }

  void scans(Contender store) throws Exception {
    if (!plan.has("scan")) {
      return;
    }
    scan(store, Rows.SCAN, false);
    if (kind.ordered()) {
      scan(store, Rows.SCAN_REVERSE, true);
    }
    progress.accept("settle");
    rows.emit(Rows.SETTLE, 1, settled(store, settle(store)));
    scan(store, Rows.SCAN_SETTLED, false);
    if (kind.ordered()) {
      scan(store, Rows.SCAN_REVERSE_SETTLED, true);
    }
  }

  /** Measures a full scan. It is one call, so the rate counts entries and has no latencies. */
  private void scan(Contender store, String row, boolean reverse) throws Exception {
    progress.accept(row);
    ScanCheck check = new ScanCheck(data, kind.ordered(), reverse);
    Phase.Result result =
        new Phase(1, 1, FOREVER)
            .run(
                1,
                t ->
                    new Phase.Operations() {
                      @Override
                      public void prepare(int slot, long index) {}

                      @Override
                      public void run(int slot) {
                        store.scan(reverse, check);
                      }
                    });
    check.end();
    Map<Metric, Double> metrics =
        result.metrics(
            Math.toIntExact(plan.keys()), valueArray() + (16 + plan.keyBytes() + 7) / 8 * 8);
    for (Metric latency :
        new Metric[] {Metric.P50, Metric.P95, Metric.P99, Metric.P999, Metric.MAX}) {
      metrics.remove(latency);
    }
    metrics.put(Metric.SECONDS, result.seconds());
    rows.emit(row, 1, metrics);
  }

  /** Runs compaction to completion and returns its duration in seconds. */
  private static double settle(Contender store) throws IOException {
    long start = System.nanoTime();
    store.settle();
    return (System.nanoTime() - start) / 1e9;
  }

  /** Returns the size after compaction. Waits first, as stores delete old files lazily. */
  private Map<Metric, Double> settled(Contender store, double seconds) throws Exception {
    Directories.awaitStableSize(directory.resolve("store"));
    Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
    metrics.put(Metric.SECONDS, seconds);
    return sized(store, metrics);
  }

  private Map<Metric, Double> sized(Contender store, Map<Metric, Double> metrics) throws Exception {
    Path files = directory.resolve("store");
    double disk = Directories.allocatedBytes(files);
    double live = (double) plan.keys() * (plan.keyBytes() + plan.valueBytes());
    metrics.put(Metric.DISK, disk);
    metrics.put(Metric.APPARENT, (double) Directories.apparentBytes(files));
    metrics.put(Metric.AMPLIFICATION, disk / live);
    metrics.put(Metric.INDEX, store.indexBytesPerKey());
    return metrics;
  }

  void mixed(Contender store) throws Exception {
    if (!plan.has("mixed")) {
      return;
    }
    progress.accept("mixed 80/20 on " + plan.threads() + " threads");
    Phase.Result result =
        new Phase(plan.threads(), CHUNK, plan.capNanos())
            .run(plan.keys(), t -> Calls.mixed(store, data, CHUNK, plan.seed() * 100 + t));
    rows.emit(Rows.MIXED, plan.threads(), result.metrics(1, valueArray() * 0.8));
  }

  /**
   * Overwrites every key three times while a second thread reads. Then measures reads during the
   * compaction that follows, and on the idle store.
   */
  void overwrite(Contender store) throws Exception {
    if (!plan.has("overwrite")) {
      return;
    }
    ExecutorService second = Executors.newSingleThreadExecutor();
    try {
      progress.accept("overwrite every key three times");
      Permutation[] orders = {data.shuffled(7), data.shuffled(8), data.shuffled(9)};
      Phase reading = new Phase(1, SHORT_CHUNK, FOREVER);
      Future<Phase.Result> reads = second.submit(reads(reading, store));
      Phase.Result writes;
      try {
        writes =
            new Phase(1, CHUNK, 3 * plan.capNanos())
                .run(
                    3 * plan.keys(),
                    t -> Calls.puts(store, data, CHUNK, 3, (round, i) -> orders[round].at(i)));
      } finally {
        reading.stop();
      }
      rows.emit(Rows.OVERWRITE, 1, sized(store, writes.metrics(1, 0)));
      rows.emit(Rows.GET_OVERWRITING, 1, reads.get().metrics(1, valueArray()));

      progress.accept("compact after overwriting, with concurrent reads");
      Phase compactionReads = new Phase(1, SHORT_CHUNK, FOREVER);
      reads = second.submit(reads(compactionReads, store));
      double seconds;
      try {
        seconds = settle(store);
      } finally {
        compactionReads.stop();
      }
      Phase.Result duringCompaction = reads.get();
      // A store without compaction returns at once, leaving too few reads to be meaningful.
      if (duringCompaction.calls() >= MIN_READS) {
        rows.emit(Rows.GET_COMPACTING, 1, duringCompaction.metrics(1, valueArray()));
      }
      rows.emit(Rows.SETTLE_OVERWRITTEN, 1, settled(store, seconds));

      progress.accept("read from the idle store");
      Phase atRest = new Phase(1, SHORT_CHUNK, Math.min(plan.capNanos(), 2_000_000_000L));
      rows.emit(Rows.GET_REST, 1, reads(atRest, store).call().metrics(1, valueArray()));
    } finally {
      second.shutdownNow();
    }
  }

  private Callable<Phase.Result> reads(Phase phase, Contender store) {
    Permutation order = data.shuffled(10);
    return () -> phase.run(FOREVER, t -> Calls.gets(store, data, SHORT_CHUNK, order));
  }

  /** Checks that a scan returns every entry once, in key order if the store is ordered. */
  private static final class ScanCheck implements Contender.EntrySink {
    private final Dataset data;
    private final boolean ordered;
    private final boolean reverse;
    private long seen;

    ScanCheck(Dataset data, boolean ordered, boolean reverse) {
      this.data = data;
      this.ordered = ordered;
      this.reverse = reverse;
    }

    @Override
    public void entry(
        byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length) {
      long ordinal = data.ordinal(key, keyOffset, keyLength);
      if (ordered) {
        long expected = reverse ? data.entries() - 1 - seen : seen;
        if (ordinal != expected) {
          throw new IllegalStateException(
              "the scan returned entry %s instead of entry %s".formatted(ordinal, expected));
        }
      }
      data.check(ordinal, value, offset, length);
      seen++;
    }

    void end() {
      if (seen != data.entries()) {
        throw new IllegalStateException(
            "the scan returned %s entries instead of %s".formatted(seen, data.entries()));
      }
    }
  }
}
