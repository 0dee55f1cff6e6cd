package dev.quoin.kv.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.core.operation.EvictionLog;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** The capacity and the evictions of each bounded keyspace. Thread-safe. */
final class KeyspaceMetrics {
  private static final String PREFIX = "quoin.keyspace.";

  private final MeterRegistry registry;
  private final String node;

  @GuardedBy("this")
  private final Map<String, List<Meter>> meters = new HashMap<>();

  private final Map<String, EvictionLog.Summary> latest = new ConcurrentHashMap<>();

  KeyspaceMetrics(MeterRegistry registry, String node) {
    this.registry = registry;
    this.node = node;
  }

  /** Updates the meters, and removes those of keyspaces that are no longer listed. */
  synchronized void set(List<EvictionLog.Summary> keyspaces) {
    Set<String> gone = new HashSet<>(meters.keySet());
    for (EvictionLog.Summary each : keyspaces) {
      gone.remove(each.keyspace());
      latest.put(each.keyspace(), each);
      meters.computeIfAbsent(each.keyspace(), this::register);
    }
    for (String keyspace : gone) {
      Objects.requireNonNull(meters.remove(keyspace)).forEach(registry::remove);
      latest.remove(keyspace);
    }
  }

  private List<Meter> register(String keyspace) {
    Tags tags = Tags.of("node", node, "keyspace", keyspace);
    return List.of(
        Gauge.builder(
                PREFIX + "capacity.entries",
                latest,
                read(keyspace, each -> limit(each.capacity().entries())))
            .description("Number of entries above which the keyspace evicts")
            .tags(tags)
            .register(registry),
        Gauge.builder(
                PREFIX + "capacity.bytes",
                latest,
                read(keyspace, each -> limit(each.capacity().bytes())))
            .description("Size above which the keyspace evicts")
            .tags(tags)
            .register(registry),
        FunctionCounter.builder(
                PREFIX + "evictions", latest, read(keyspace, each -> (double) each.evicted()))
            .description("Entries that this node evicted from the keyspace")
            .tags(tags)
            .register(registry));
  }

  private static ToDoubleFunction<Map<String, EvictionLog.Summary>> read(
      String keyspace, ToDoubleFunction<EvictionLog.Summary> metric) {
    return all -> {
      EvictionLog.Summary summary = all.get(keyspace);
      return summary == null ? 0 : metric.applyAsDouble(summary);
    };
  }

  private static double limit(long value) {
    return value == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : (double) value;
  }
}
