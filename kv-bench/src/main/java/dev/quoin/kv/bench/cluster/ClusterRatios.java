package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.report.Ratio;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares Quoin's results in the cluster benchmark with etcd's and with the baselines. */
final class ClusterRatios {
  private ClusterRatios() {}

  /** Returns the ratios for which both sides were run. */
  static List<Ratio> of(ClusterPlan plan, Map<Row.Key, LoadMetrics> medians) {
    List<Ratio> ratios = new ArrayList<>();
    for (Workload workload : Workload.STORE_WORKLOADS) {
      LoadMetrics quoin = medians.get(new Row.Key(workload, QuoinStore.NAME));
      LoadMetrics etcd = medians.get(new Row.Key(workload, EtcdStore.NAME));
      if (quoin != null && etcd != null) {
        String load = plan.describe(workload);
        String name = load + ": quoin / etcd";
        Ratio rates = Ratio.ofRates(name, quoin.rate(), etcd.rate());
        ratios.add(
            switch (workload) {
              // An open loop has a fixed rate, so only its latencies can differ.
              case OFFERED -> Ratio.ofMicros(name + ", p50", quoin.p50(), etcd.p50());
              case WRITES -> rates.atLeast(4, load + ": >= 4x of etcd");
              case READS -> rates.atLeast(3, load + ": >= 3x of etcd");
              default -> rates;
            });
        Ratio p99 = Ratio.ofMicros(name + ", p99", quoin.p99(), etcd.p99());
        ratios.add(
            workload == Workload.WRITES
                ? p99.atMost(1, load + ": p99 no higher than etcd's")
                : p99);
      }
    }
    LoadMetrics single = medians.get(new Row.Key(Workload.SINGLE, QuoinStore.NAME));
    LoadMetrics fsync = medians.get(new Row.Key(Workload.FSYNC, Row.Key.FLOOR));
    LoadMetrics echo = medians.get(new Row.Key(Workload.ECHO, Row.Key.FLOOR));
    if (single != null && fsync != null && echo != null) {
      String load = plan.describe(Workload.SINGLE);
      // A write needs one fsync and two round trips: client to leader, and leader to follower.
      ratios.add(
          Ratio.ofMicros(
                  load + ": p50 / (one fsync + two round trips)",
                  single.p50(),
                  fsync.p50() + 2 * echo.p50())
              .atMost(2, load + ": p50 <= 2x (one fsync + two round trips)"));
    }
    return ratios;
  }
}
