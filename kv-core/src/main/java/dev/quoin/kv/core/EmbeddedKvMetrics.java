package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.storage.StorageEngine;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Records the metrics of an embedded store in a Micrometer registry, until either is closed.
 *
 * <pre>{@code
 * EmbeddedKv kv = EmbeddedKv.open(directory);
 * EmbeddedKvMetrics.observe(kv, "orders", registry);
 * }</pre>
 *
 * <p>The meters have the names of a client's and a node's, so the same dashboards show them:
 *
 * <ul>
 *   <li>{@code quoin.client.calls}: the latency of reads, writes and commits, by {@code client},
 *       {@code verb} and {@code outcome}, which is {@code ok} or an error code
 *   <li>{@code quoin.storage.*}: the engine's size by {@code node}, and its syncs, compactions and
 *       stalls. An engine that you open yourself reports the latter only to the {@link #listener}
 *       in its options.
 * </ul>
 */
public final class EmbeddedKvMetrics implements AutoCloseable {
  private final StoreMeters meters;
  private final Recorder recorder;

  private EmbeddedKvMetrics(StoreMeters meters, Recorder recorder) {
    this.meters = meters;
    this.recorder = recorder;
  }

  /**
   * Starts recording. The result need not be kept.
   *
   * @param name the value of the tags {@code client} and {@code node}, which must differ from that
   *     of any other open store or client in the registry
   */
  public static EmbeddedKvMetrics observe(EmbeddedKv kv, String name, MeterRegistry registry) {
    EmbeddedStore store = kv.store();
    store.checkOpen();
    Recorder recorder = new Recorder(registry, name, store.engine);
    store.meters.add(recorder);
    return new EmbeddedKvMetrics(store.meters, recorder);
  }

  /** Returns a listener that records the syncs, compactions and stalls of an engine. */
  public static StorageListener listener(MeterRegistry registry) {
    return new StorageMetrics(registry);
  }

  /** Like {@link #observe}, for a caller that cannot name Micrometer's types. */
  static void observeBound(EmbeddedKv kv, Object registry) {
    var _ = observe(kv, "embedded", (MeterRegistry) registry);
  }

  static StorageListener boundListener(Object registry) {
    return listener((MeterRegistry) registry);
  }

  /** Stops recording, and removes the gauges. The store stays open. */
  @Override
  public void close() {
    meters.remove(recorder);
  }

  private static final class Recorder implements StoreMeters.Observer {
    private final MeterRegistry registry;
    private final String name;
    private final StorageListener engineEvents;
    private final List<Gauge> gauges;

    /** The timers of successful calls, by the ordinal of their verb. */
    private final AtomicReferenceArray<@Nullable Timer> successes =
        new AtomicReferenceArray<>(RequestType.values().length);

    Recorder(MeterRegistry registry, String name, StorageEngine engine) {
      this.registry = registry;
      this.name = name;
      this.engineEvents = listener(registry);
      this.gauges =
          StorageMetrics.STATISTICS.stream()
              .map(each ->
                  Gauge.builder(StorageMetrics.PREFIX + each.name(), engine, it -> read(it, each))
                      .description(each.description())
                      .tag("node", name)
                      .register(registry))
              .toList();
    }

    private static double read(StorageEngine engine, StorageMetrics.Statistic statistic) {
      try {
        return statistic.value().applyAsDouble(engine.statistics());
      } catch (KvException e) {
        // A registry may be publishing while the store closes.
        if (e.code() == ErrorCode.CLOSED) {
          return Double.NaN;
        }
        throw e;
      }
    }

    @Override
    public StorageListener engine() {
      return engineEvents;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // a hash lookup would be a noticeable part of a call
    public void called(RequestType verb, @Nullable ErrorCode failure, long nanos) {
      Timer timer =
          failure == null
              ? successes.get(verb.ordinal())
              : timer(verb, failure.name().toLowerCase(Locale.ROOT));
      if (timer == null) {
        timer = timer(verb, "ok");
        successes.set(verb.ordinal(), timer);
      }
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(RequestType verb, String outcome) {
      return registry.timer(
          "quoin.client.calls", "client", name, "verb", verb.label(), "outcome", outcome);
    }

    @Override
    public void removed() {
      gauges.forEach(registry::remove);
    }
  }
}
