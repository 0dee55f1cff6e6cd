package dev.quoin.kv.bench.ycsb;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * YCSB's core workloads, in the order that YCSB recommends. They are defined here because its jar
 * does not include them.
 */
enum Mix {
  A(0.5, "update", 0.5),
  B(0.95, "update", 0.05),
  C(1, "update", 0),
  F(0.5, "readmodifywrite", 0.5),
  D(0.95, "insert", 0.05),
  E(0.95, "insert", 0.05);

  private final double reads;
  private final String write;
  private final double writes;

  Mix(double reads, String write, double writes) {
    this.reads = reads;
    this.write = write;
    this.writes = writes;
  }

  Map<String, String> properties() {
    Map<String, String> properties =
        new HashMap<>(
            Map.of("readproportion", "0", "updateproportion", "0", "maxscanlength", "100"));
    properties.put(this == E ? "scanproportion" : "readproportion", Double.toString(reads));
    properties.put(write + "proportion", Double.toString(writes));
    properties.put("requestdistribution", this == D ? "latest" : "zipfian");
    return properties;
  }

  /** Returns whether the workload adds records, so that the store must be reloaded afterwards. */
  boolean inserts() {
    return write.equals("insert");
  }

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
