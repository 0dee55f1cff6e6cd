package dev.quoin.kv.bench.run;

/** A quantity that a benchmark measures. Its JSON field name includes the unit. */
public enum Metric {
  /** Scans count entries, and batches count keys. */
  RATE("opsPerSecond", "ops/s", Unit.COUNT),
  P50("p50Micros", "p50 µs", Unit.PLAIN),
  P95("p95Micros", "p95", Unit.PLAIN),
  P99("p99Micros", "p99", Unit.PLAIN),
  P999("p999Micros", "p99.9", Unit.PLAIN),
  MAX("maxMicros", "max", Unit.PLAIN),
  /** The number of operations measured, which is lower if the workload reached its time limit. */
  MEASURED("measuredOps", "calls", Unit.COUNT),
  SERVER_CPU("serverCpuMicrosPerOp", "server µs/op", Unit.PLAIN),
  CLIENT_CPU("clientCpuMicrosPerOp", "client µs/op", Unit.PLAIN),
  /** The number of failures, including those during warm-up. */
  ERRORS("errors", "errors", Unit.TOTAL),
  /** The commits of the slowest client, relative to the mean. */
  SLOWEST_SHARE("slowestShare", "slowest / mean", Unit.RATIO),

  // Embedded stores.
  READ_P50("readP50Micros", "read p50", Unit.PLAIN),
  READ_P99("readP99Micros", "read p99", Unit.PLAIN),
  READ_P999("readP999Micros", "read p99.9", Unit.PLAIN),
  READ_MAX("readMaxMicros", "read max", Unit.PLAIN),
  WRITE_P50("writeP50Micros", "write p50", Unit.PLAIN),
  WRITE_P99("writeP99Micros", "write p99", Unit.PLAIN),
  WRITE_P999("writeP999Micros", "write p99.9", Unit.PLAIN),
  WRITE_MAX("writeMaxMicros", "write max", Unit.PLAIN),
  /** The number of rounds in which the store could not keep up with a fixed rate. */
  BEHIND("roundsBehind", "behind", Unit.TOTAL),
  /** The end of the interval that a point of a timeline covers, from the start of its workload. */
  ELAPSED("elapsedSeconds", "second", Unit.PLAIN),
  /** The bytes that the calling threads allocate per operation. */
  ALLOCATED("allocatedBytesPerOp", "B/op", Unit.COUNT),
  /** The bytes allocated per operation, excluding the returned value's array. */
  BEYOND_VALUE("allocatedBeyondValueBytesPerOp", "beyond", Unit.COUNT),
  /** The fraction of the time spent in garbage collection pauses. */
  GC_SHARE("gcShare", "gc %", Unit.PERCENT),
  /** The CPU time of the whole process per operation, including background work. */
  CPU("cpuMicrosPerOp", "cpu µs", Unit.PLAIN),
  /** The throughput relative to the machine's baseline. */
  OF_FLOOR("floorRatio", "floor", Unit.RATIO),
  /** The duration of the sync after the workload, which is excluded from the rate. */
  FLUSH("flushSeconds", "flush ms", Unit.MILLIS),
  /** The total duration of a single long operation, such as a scan or a compaction. */
  SECONDS("seconds", "time ms", Unit.MILLIS),
  /**
   * The disk space of the store's files, without holes and without space reserved beyond their
   * ends.
   */
  DISK("diskBytes", "disk MiB", Unit.MIB),
  /** The total length of the store's files. */
  APPARENT("apparentBytes", "files MiB", Unit.MIB),
  /** Space amplification: bytes on disk per byte of live keys and values. */
  AMPLIFICATION("diskPerLiveByte", "disk/live", Unit.PLAIN),
  /** Write amplification: the bytes that the process writes to the disk per byte that is put. */
  WRITTEN("writtenPerBytePut", "written/put", Unit.PLAIN),
  /** The data that the whole process reads from the disk per operation. */
  READ("readKibPerOp", "read KiB", Unit.PLAIN),
  INDEX("indexBytesPerKey", "idx B/key", Unit.PLAIN),
  /** The heap in use after a garbage collection. */
  HEAP("heapBytes", "heap MiB", Unit.MIB),
  /** The resident memory outside the heap, excluding the page cache. */
  NATIVE("nativeBytes", "native MiB", Unit.MIB);

  /** How a metric is shown. */
  public enum Unit {
    PLAIN,
    /** With the suffix K or M. */
    COUNT,
    /** A whole number, which is added up across rounds instead of taking the median. */
    TOTAL,
    RATIO,
    PERCENT,
    MILLIS,
    MIB
  }

  private final String key;
  private final String heading;
  private final Unit unit;

  Metric(String key, String heading, Unit unit) {
    this.key = key;
    this.heading = heading;
    this.unit = unit;
  }

  /** Returns the name of the JSON field. */
  public String key() {
    return key;
  }

  public String heading() {
    return heading;
  }

  public Unit unit() {
    return unit;
  }
}
