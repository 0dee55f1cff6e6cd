package dev.quoin.kv.server;

import dev.quoin.kv.spi.message.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The per-replica gauges {@code quoin.raft.replica.*}, which exist as long as the replica does. */
final class ReplicaGauges {
  private final Map<MultiGauge, ToLongFunction<ReplicaStatus>> gauges = new LinkedHashMap<>();

  ReplicaGauges(MeterRegistry registry) {
    add(registry, "leads", "1 if this replica leads its group", ReplicaGauges::leads);
    add(registry, "term", "Current Raft term", ReplicaStatus::term);
    add(
        registry,
        "commit.index",
        "Index of the last entry known to be committed",
        ReplicaStatus::commitIndex);
    add(registry, "applied.index", "Index of the last applied entry", ReplicaStatus::appliedIndex);
  }

  private void add(
      MeterRegistry registry,
      String name,
      String description,
      ToLongFunction<ReplicaStatus> metric) {
    gauges.put(
        MultiGauge.builder("quoin.raft.replica." + name)
            .description(description)
            .register(registry),
        metric);
  }

  private static long leads(ReplicaStatus replica) {
    return replica.role() == ReplicaStatus.Role.LEADER ? 1 : 0;
  }

  /** Updates all gauges from the replicas' current status. */
  void set(List<ReplicaStatus> replicas) {
    gauges.forEach(
        (gauge, metric) ->
            gauge.register(
                replicas.stream()
                    .map(
                        replica ->
                            MultiGauge.Row.of(
                                Tags.of(
                                    "group",
                                    Long.toString(replica.group()),
                                    "pool",
                                    replica.pool()),
                                metric.applyAsLong(replica)))
                    .toList(),
                true));
  }
}
