package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A row of the engine benchmark's results, in display order. A workload produces one or more. */
public enum Row {
  /** A baseline: copying values in memory, in random order. */
  MEMORY_COPY(null, null),
  /** A baseline: computing the CRC32C of values in memory. */
  CRC32C(null, null),
  /** A baseline: copying values out of a mapped file, in random order. */
  MAP_READ(null, null),
  /** A baseline: copying values out of a mapped file, sequentially. */
  MAP_SCAN(null, null),
  /** A baseline: writing new files sequentially, one record per {@code pwrite}. */
  PWRITE(null, null),
  /** A baseline: one {@code pwrite} and one {@code fsync} per record. */
  FSYNC(null, null),
  /** Puts in key order into an empty store. */
  SEQPUT("seqput", PWRITE),
  /** Puts in random order into an empty store. */
  PUT("put", PWRITE),
  /** Reads of a compacted store, in a different random order from the puts. */
  GET("get", MAP_READ),
  /** Reads of missing keys that sort between the existing ones. */
  MISS("miss", null),
  /** Scans of 20 entries from a random key. The rate counts scans. */
  SHORT_SCAN("short-scan", null),

  /** A full scan right after the random-order load. */
  SCAN("scan", MAP_SCAN),
  SCAN_REVERSE("scan", MAP_SCAN),
  /** Compaction after the load, run to completion. */
  SETTLE("scan", null),
  SCAN_SETTLED("scan", MAP_SCAN),
  SCAN_REVERSE_SETTLED("scan", MAP_SCAN),
  /** The user's {@link Mix}, by default of gets and puts. */
  MIXED("mixed", null),
  /** The mixes that are YCSB's core workloads. */
  A("a", null),
  B("b", null),
  C("c", null),
  D("d", null),
  E("e", null),
  F("f", null),
  /** Batches of ten shuffled puts into an empty store. Rates count keys; latencies, batches. */
  BATCH("batch", PWRITE),
  /** Synced puts from one thread. */
  DURABLE_1("durable", FSYNC),
  DURABLE_64("durable", FSYNC),
  /** Three overwrites of every key in random order, while another thread reads. */
  OVERWRITE("overwrite", PWRITE),
  GET_WHILE_OVERWRITING("overwrite", MAP_READ),
  /** Reads from the idle store after {@link #SETTLE_OVERWRITTEN}. */
  GET_AT_REST("overwrite", MAP_READ),
  GET_WHILE_COMPACTING("overwrite", MAP_READ),
  /** Compaction after {@link #OVERWRITE}, run to completion. */
  SETTLE_OVERWRITTEN("overwrite", null),
  /** Reads of two random keys at once, each after a batch of 50 overwrites, which is not timed. */
  GET_ALL_AFTER_WRITES("after-writes", null),
  /** Likewise, scans of 20 entries. */
  SCAN_AFTER_WRITES("after-writes", null),
  /** Deletes of up to half of the keys, in random order. */
  DELETE("delete", null),
  /** Puts a last entry, scans for the first and deletes it; see {@link QueueCalls}. */
  QUEUE("queue", null),

  /** The time to reopen the store after a clean close and read the first value. */
  REOPEN("reopen", null),
  /** The disk and memory use of an {@link AgedStore}. */
  AGED("aged", null),
  /** The time to open that store after a crash and read the first value. */
  RECOVER("aged", null),
  /** Reads of random keys of a {@link ColdStore}. */
  COLD_GET("cold", null),
  /** Likewise, but 999 in 1,000 go to a scattered hundredth of the keys. */
  COLD_SKEWED_GET("cold", null),
  COLD_OVERWRITE("cold", null),
  /** A full scan after those overwrites. */
  COLD_SCAN("cold", null),
  /** A failure outside the other rows. */
  RUN(null, null);

  public static final List<Row> YCSB = List.of(A, B, C, D, E, F);

  private final @Nullable String workload;
  private final @Nullable Row floor;

  Row(@Nullable String workload, @Nullable Row floor) {
    this.workload = workload;
    this.floor = floor;
  }

  /** Returns the values of {@code --workloads}, each with the rows that it produces. */
  public static Map<String, List<Row>> workloads() {
    Map<String, List<Row>> workloads = new TreeMap<>();
    for (Row row : values()) {
      if (row.workload != null) {
        workloads.computeIfAbsent(row.workload, name -> new ArrayList<>()).add(row);
      }
    }
    return workloads;
  }

  /** Returns the name in reports. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the baseline that this row is compared with, if there is one. */
  public @Nullable Row floor() {
    return floor;
  }

  public boolean isMix() {
    return this == MIXED || YCSB.contains(this);
  }

  public boolean isIn(Collection<String> workloads) {
    return workload != null && workloads.contains(workload);
  }

  /** Returns the durability of this row in a run that asked for {@code requested}. */
  public Durability durability(Durability requested) {
    return this == FSYNC || floor == FSYNC ? Durability.SYNC : requested;
  }

  /** Returns the labels that identify this row of a contender. */
  public Map<Label, Object> labels(String contender, int valueBytes, Durability requested) {
    return Map.of(
        Label.CONTENDER,
        contender,
        Label.WORKLOAD,
        text(),
        Label.VALUE_BYTES,
        valueBytes,
        Label.DURABILITY,
        durability(requested).name());
  }
}
