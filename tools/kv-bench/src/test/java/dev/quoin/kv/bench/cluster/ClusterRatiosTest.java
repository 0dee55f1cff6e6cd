package dev.quoin.kv.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterRatiosTest {
  private final Rounds rows = new Rounds(step -> {});

  private void row(Workload workload, String store, double rate, double p50, double p99) {
    row(
        workload,
        store,
        Result.EMPTY.with(Metric.RATE, rate).with(Metric.P50, p50).with(Metric.P99, p99));
  }

  private void row(Workload workload, String store, Result result) {
    rows.add(result.with(Map.of(Label.WORKLOAD, workload.text(), Label.STORE, store)));
  }

  private List<String> ratios() {
    return ClusterRatios.of(new ClusterCommand(), rows).stream()
        .map(ratio -> ratio.name() + " = " + Numbers.ratio(ratio.value()))
        .toList();
  }

  @Test
  void clusterBenchmarkComputesRatiosAgainstEtcdOrAHardwareBaseline() {
    row(Workload.WRITES, QuoinStore.NAME, 16_000, 30_000, 50_000);
    row(Workload.WRITES, EtcdStore.NAME, 4_000, 120_000, 40_000);
    row(Workload.OFFERED, QuoinStore.NAME, 2_000, 1_100, 16_000);
    row(Workload.OFFERED, EtcdStore.NAME, 2_000, 4_400, 32_000);
    row(Workload.READS, QuoinStore.NAME, 29_000, 1, 1);
    row(Workload.READS, EtcdStore.NAME, 10_000, 1, 1);
    row(Workload.SINGLE, QuoinStore.NAME, 1_000, 900, 1_000);
    row(Workload.FSYNC, ClusterComparison.FLOOR, 3_000, 400, 500);
    row(Workload.ECHO, ClusterComparison.FLOOR, 20_000, 30, 40);
    assertThat(ratios())
        .containsExactly(
            "500 clients write: quoin / etcd = 4.00x",
            "500 clients write: quoin / etcd, p99 = 1.25x",
            "2.00K writes/s offered: quoin / etcd, p50 = 0.25x",
            "2.00K writes/s offered: quoin / etcd, p99 = 0.50x",
            "256 clients read: quoin / etcd = 2.90x",
            "256 clients read: quoin / etcd, p99 = 1.00x",
            "1 client writes: p50 / (one fsync + two round trips) = 1.96x");
  }

  @Test
  void benchmarkRatiosAreOmittedForSkippedWorkloadsAndNaNForFailedOnes() {
    row(Workload.WRITES, QuoinStore.NAME, 16_000, 30_000, 50_000);
    row(Workload.WRITES, EtcdStore.NAME, Result.failed("gone"));
    assertThat(ClusterRatios.of(new ClusterCommand(), rows))
        .extracting(Ratio::value)
        .containsExactly(Double.NaN, Double.NaN);
  }
}
