package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.LoadMetrics;

/** The result of one workload on one store. */
record Row(Key key, LoadMetrics metrics) {
  /** Identifies a row. The store of a baseline is {@link #FLOOR}. */
  record Key(Workload workload, String store) {
    static final String FLOOR = "floor";
  }
}
