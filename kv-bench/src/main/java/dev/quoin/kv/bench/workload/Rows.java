package dev.quoin.kv.bench.workload;

import java.util.List;
import java.util.Map;

/** The row names of the engine benchmark's report. A workload produces one or more rows. */
public final class Rows {
  /** Puts in key order into an empty store. */
  public static final String SEQ_PUT = "seqput";

  /** Puts in random order into an empty store. */
  public static final String PUT = "put";

  /** Reads of every key, in a different random order from the puts. */
  public static final String GET = "get";

  /** Reads of missing keys that sort between the existing ones. */
  public static final String MISS = "miss";

  /** A full scan right after the random-order load. */
  public static final String SCAN = "scan";

  /** A full scan in descending order right after the random-order load. */
  public static final String SCAN_REVERSE = "scan-reverse";

  /** Compaction after the load, run to completion. */
  public static final String SETTLE = "settle";

  /** A full scan after compaction. */
  public static final String SCAN_SETTLED = "scan-settled";

  /** A full scan in descending order after compaction. */
  public static final String SCAN_REVERSE_SETTLED = "scan-reverse-settled";

  /** A mix of 80 % reads and 20 % writes of existing keys, on several threads. */
  public static final String MIXED = "mixed";

  /** Batches of ten shuffled puts into an empty store. Rates count keys; latencies, batches. */
  public static final String BATCH = "batch";

  /** Durable puts from one thread. */
  public static final String DURABLE_1 = "durable-1";

  /** Durable puts from 64 threads. */
  public static final String DURABLE_64 = "durable-64";

  /** Three overwrites of every key in random order, while another thread reads. */
  public static final String OVERWRITE = "overwrite";

  /** Reads on one thread during {@link #OVERWRITE}. */
  public static final String GET_OVERWRITING = "get-while-overwriting";

  /** Reads on one thread from the idle store after {@link #SETTLE_OVERWRITTEN}. */
  public static final String GET_REST = "get-at-rest";

  /** Reads on one thread during {@link #SETTLE_OVERWRITTEN}. */
  public static final String GET_COMPACTING = "get-while-compacting";

  /** Compaction after {@link #OVERWRITE}, run to completion. */
  public static final String SETTLE_OVERWRITTEN = "settle-overwritten";

  /** The time to reopen the store after a clean close and read the first value. */
  public static final String REOPEN = "reopen";

  /** A baseline: copying values in memory, in random order. */
  public static final String MEMORY_COPY = "memory-copy";

  /** A baseline: computing the CRC32C of values in memory. */
  public static final String CRC = "crc32c";

  /** A baseline: copying values out of a mapped file, in random order. */
  public static final String MAP_READ = "map-read";

  /** A baseline: copying values out of a mapped file, sequentially. */
  public static final String MAP_SCAN = "map-scan";

  /** A baseline: writing new files sequentially, one record per {@code pwrite}. */
  public static final String PWRITE = "pwrite";

  /** A baseline: one {@code pwrite} and one {@code fsync} per record. */
  public static final String FSYNC = "fsync";

  /** The row that reports a failure of the whole run. */
  public static final String RUN = "run";

  /** The values of {@code --workloads}, each with the rows that it produces. */
  public static final Map<String, List<String>> WORKLOADS =
      Map.of(
          "seqput", List.of(SEQ_PUT),
          "put", List.of(PUT),
          "get", List.of(GET),
          "miss", List.of(MISS),
          "scan", List.of(SCAN, SCAN_REVERSE, SETTLE, SCAN_SETTLED, SCAN_REVERSE_SETTLED),
          "mixed", List.of(MIXED),
          "batch", List.of(BATCH),
          "durable", List.of(DURABLE_1, DURABLE_64),
          "overwrite",
              List.of(OVERWRITE, GET_OVERWRITING, GET_REST, GET_COMPACTING, SETTLE_OVERWRITTEN),
          "reopen", List.of(REOPEN));

  /** The rows measured on stores, in display order. */
  public static final List<String> STORES =
      List.of(
          SEQ_PUT,
          PUT,
          GET,
          MISS,
          SCAN,
          SCAN_REVERSE,
          SETTLE,
          SCAN_SETTLED,
          SCAN_REVERSE_SETTLED,
          MIXED,
          BATCH,
          DURABLE_1,
          DURABLE_64,
          OVERWRITE,
          GET_OVERWRITING,
          GET_REST,
          GET_COMPACTING,
          SETTLE_OVERWRITTEN,
          REOPEN);

  /** The baseline rows, in display order. */
  public static final List<String> FLOORS =
      List.of(MEMORY_COPY, CRC, MAP_READ, MAP_SCAN, PWRITE, FSYNC);

  /** Maps a row to the baseline that it is compared with, if there is one. */
  public static final Map<String, String> FLOOR_OF =
      Map.ofEntries(
          Map.entry(SEQ_PUT, PWRITE),
          Map.entry(PUT, PWRITE),
          Map.entry(BATCH, PWRITE),
          Map.entry(OVERWRITE, PWRITE),
          Map.entry(GET, MAP_READ),
          Map.entry(GET_REST, MAP_READ),
          Map.entry(GET_COMPACTING, MAP_READ),
          Map.entry(GET_OVERWRITING, MAP_READ),
          Map.entry(SCAN, MAP_SCAN),
          Map.entry(SCAN_REVERSE, MAP_SCAN),
          Map.entry(SCAN_SETTLED, MAP_SCAN),
          Map.entry(SCAN_REVERSE_SETTLED, MAP_SCAN),
          Map.entry(DURABLE_1, FSYNC),
          Map.entry(DURABLE_64, FSYNC));

  private Rows() {}
}
