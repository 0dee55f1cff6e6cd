package dev.quoin.kv.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * A set of gauges that observe one object. They replace any registered gauges with the same name
 * and tags, and should be removed when the object is closed.
 */
final class Gauges<T> {
  private final MeterRegistry registry;
  private final String prefix;
  private final Tags tags;
  private final T watched;

  @GuardedBy("this")
  private final List<Gauge> gaugeList = new ArrayList<>();

  Gauges(MeterRegistry registry, String prefix, String node, T watched) {
    this(registry, prefix, Tags.of("node", node), watched);
  }

  Gauges(MeterRegistry registry, String prefix, Tags tags, T watched) {
    this.registry = registry;
    this.prefix = prefix;
    this.tags = tags;
    this.watched = watched;
  }

  /** Adds a gauge, first removing any previous one, which the registry would otherwise keep. */
  synchronized Gauges<T> add(String name, String description, ToDoubleFunction<T> metric) {
    registry.removeByPreFilterId(new Meter.Id(prefix + name, tags, null, null, Meter.Type.GAUGE));
    gaugeList.add(
        Gauge.builder(prefix + name, watched, metric)
            .description(description)
            .tags(tags)
            .register(registry));
    return this;
  }

  /** Removes these gauges from the registry, but not newer gauges that have replaced them. */
  @SuppressWarnings("ReferenceEquality") // An equal gauge may belong to another owner.
  synchronized void remove() {
    for (Gauge gauge : gaugeList) {
      Meter.Id id = gauge.getId();
      if (registry.find(id.getName()).tags(id.getTags()).gauges().stream()
          .anyMatch(registered -> registered == gauge)) {
        registry.remove(gauge);
      }
    }
    gaugeList.clear();
  }
}
