package dev.quoin.kv.bench.cluster;

import java.util.List;
import java.util.Locale;

/** The workloads and baselines of the cluster benchmark. */
enum Workload {
  /** Many clients that write in a closed loop. */
  WRITES,
  /** Writes sent at a fixed rate in an open loop. */
  OFFERED,
  /** One client that writes in a closed loop. */
  SINGLE,
  /** Many clients that read in a closed loop. */
  READS,
  /** Threads that each block on one write at a time, as those of a service do. */
  THREADS,
  /** Many clients that read and write equally often, on many more keys. */
  MIXED,
  /** A baseline: fsync latency with one concurrent writer per replica. */
  FSYNC,
  /** A baseline: one round trip over the loopback interface. */
  ECHO;

  /** The workloads that run against stores, in order. */
  static final List<Workload> STORE_WORKLOADS =
      List.of(WRITES, OFFERED, SINGLE, READS, THREADS, MIXED);

  /** Returns the name used on the command line and in JSON. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
