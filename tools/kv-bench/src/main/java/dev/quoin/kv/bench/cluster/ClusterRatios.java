package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares Quoin's results in the cluster benchmark with etcd's and with the baselines. */
final class ClusterRatios {
  private ClusterRatios() {}

  /** Returns the ratios for which both sides were run. */
  static List<Ratio> of(ClusterCommand options, Rounds rounds) {
    List<Ratio> ratios = new ArrayList<>();
    for (Workload workload : Workload.STORE_WORKLOADS) {
      Result quoin = median(rounds, workload, QuoinStore.NAME);
      Result grpc = median(rounds, workload, QuoinStore.GRPC_NAME);
      if (quoin.ran() && grpc.ran() && workload != Workload.OFFERED) {
        ratios.add(
            Ratio.of(
                options.describe(workload) + ": quoin-grpc / quoin",
                Metric.RATE,
                rounds,
                grpc,
                quoin));
      }
      Result etcd = median(rounds, workload, EtcdStore.NAME);
      if (quoin.ran() && etcd.ran()) {
        String load = options.describe(workload);
        String name = load + ": quoin / etcd";
        // An open loop has a fixed rate, so only its latencies can differ.
        ratios.add(
            workload == Workload.OFFERED
                ? Ratio.of(name + ", p50", Metric.P50, rounds, quoin, etcd)
                : Ratio.of(name, Metric.RATE, rounds, quoin, etcd));
        ratios.add(Ratio.of(name + ", p99", Metric.P99, rounds, quoin, etcd));
      }
    }
    Result single = median(rounds, Workload.SINGLE, QuoinStore.NAME);
    Result fsync = median(rounds, Workload.FSYNC, ClusterComparison.FLOOR);
    Result echo = median(rounds, Workload.ECHO, ClusterComparison.FLOOR);
    if (single.ran() && fsync.ran() && echo.ran()) {
      String load = options.describe(Workload.SINGLE);
      // A write needs one fsync and two round trips: client to leader, and leader to follower.
      List<Result> floors = new ArrayList<>();
      for (Result sync : rounds.behind(fsync)) {
        rounds.behind(echo).stream()
            .filter(trip -> trip.round() == sync.round())
            .map(trip -> sync.with(Metric.P50, sync.get(Metric.P50) + 2 * trip.get(Metric.P50)))
            .forEach(floors::add);
      }
      ratios.add(
          Ratio.of(
              load + ": p50 / (one fsync + two round trips)",
              Metric.P50,
              Rates.of(floors, rounds.behind(single), Metric.P50)));
    }
    return ratios;
  }

  private static Result median(Rounds rounds, Workload workload, String store) {
    return rounds.median(Map.of(Label.WORKLOAD, workload.text(), Label.STORE, store));
  }
}
