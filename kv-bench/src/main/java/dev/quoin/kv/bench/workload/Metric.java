package dev.quoin.kv.bench.workload;

/** A metric of the engine benchmark. Its JSON field name includes the unit. */
public enum Metric {
  /** Operations per second. Scans count entries, and batches count keys. */
  RATE("opsPerSecond"),
  /** The median latency of a call. */
  P50("p50Micros"),
  /** The 95th percentile latency. */
  P95("p95Micros"),
  /** The 99th percentile latency. */
  P99("p99Micros"),
  /** The 99.9th percentile latency. */
  P999("p999Micros"),
  /** The maximum latency. */
  MAX("maxMicros"),
  /** The bytes that the calling threads allocate per operation. */
  ALLOCATED("allocatedBytesPerOp"),
  /** The bytes allocated per operation, excluding the returned value's array. */
  BEYOND_VALUE("allocatedBeyondValueBytesPerOp"),
  /** The fraction of the time spent in garbage collection pauses. */
  GC_SHARE("gcShare"),
  /** The CPU time of the whole process per operation, including background work. */
  CPU("cpuMicrosPerOp"),
  /** The duration of the sync after the workload, which is excluded from the rate. */
  FLUSH("flushSeconds"),
  /** The total duration of a single long operation, such as a scan or a compaction. */
  SECONDS("seconds"),
  /** The disk space allocated to the store's files. */
  DISK("diskBytes"),
  /** The total length of the store's files. */
  APPARENT("apparentBytes"),
  /** Space amplification: bytes on disk per byte of live keys and values. */
  AMPLIFICATION("diskPerLiveByte"),
  /** The index's memory use per key. */
  INDEX("indexBytesPerKey"),
  /** The number of operations measured, which is lower if the workload reached its time limit. */
  MEASURED("measuredOps");

  private final String key;

  Metric(String key) {
    this.key = key;
  }

  public String key() {
    return key;
  }

  public static Metric of(String key) {
    for (Metric metric : values()) {
      if (metric.key.equals(key)) {
        return metric;
      }
    }
    throw new IllegalArgumentException("unknown metric: " + key);
  }
}
