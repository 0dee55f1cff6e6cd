package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.report.Numbers;
import java.util.List;

/**
 * The parameters of {@code kv bench cluster}.
 *
 * @param endpoints the nodes of a running cluster, or empty to start a local cluster
 * @param etcd the etcd members to compare with, or empty
 * @param workloads a subset of {@link Workload#STORE_WORKLOADS}
 * @param clients the number of concurrent writers
 * @param readers the number of concurrent readers
 * @param rate the writes per second of {@link Workload#OFFERED}
 * @param nodes the number of nodes to start
 * @param clientThreads the number of event loop threads in the Quoin client
 * @param etcdConnections the number of connections to each etcd member
 */
record ClusterPlan(
    List<String> endpoints,
    List<String> etcd,
    List<Workload> workloads,
    int clients,
    int readers,
    double rate,
    int keys,
    int valueBytes,
    int nodes,
    NodeOptions nodeOptions,
    int clientThreads,
    int etcdConnections,
    TimingOptions timing,
    long seed,
    OutputOptions output) {
  /** The replication factor, which is also the number of writers in the fsync baseline. */
  static final int REPLICAS = 3;

  /** Returns the label of a workload in the report. */
  String describe(Workload workload) {
    return switch (workload) {
      case WRITES -> clients + " clients write";
      case OFFERED -> Numbers.count(rate) + " writes/s offered";
      case SINGLE -> "1 client writes";
      case READS -> readers + " clients read";
      case FSYNC -> REPLICAS + " files synced";
      case ECHO -> "1 round trip";
    };
  }
}
