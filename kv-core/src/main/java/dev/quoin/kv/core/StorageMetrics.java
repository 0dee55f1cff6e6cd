package dev.quoin.kv.core;

import dev.quoin.kv.internal.status.LatencyBuckets;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.storage.EngineStatistics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** The {@code quoin.storage.*} metrics, aggregated over all engines that report to a registry. */
@Internal
public final class StorageMetrics implements StorageListener {
  public static final String PREFIX = "quoin.storage.";

  /** A gauge of an engine's statistics, whose name follows the {@link #PREFIX}. */
  public record Statistic(
      String name, String description, ToDoubleFunction<EngineStatistics> value) {}

  public static final List<Statistic> STATISTICS =
      List.of(
          new Statistic(
              "entries", "Estimated number of entries in all replicas", EngineStatistics::entries),
          new Statistic("live.bytes", "Size of live keys and values", EngineStatistics::liveBytes),
          new Statistic(
              "disk.bytes", "Size of the engines' files on disk", EngineStatistics::diskBytes),
          new Statistic("index.bytes", "Memory used by key indexes", EngineStatistics::indexBytes),
          new Statistic(
              "pending.bytes", "Bytes awaiting compaction", EngineStatistics::pendingBytes));

  private final MeterRegistry registry;
  private final Timer syncs;
  private final Timer compactions;
  private final Counter compactionRead;
  private final Counter compactionWritten;
  private final Timer stalls;
  private final Counter damages;
  private final Counter failures;
  private final Counter indexWarnings;

  public StorageMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.syncs =
        Timer.builder(PREFIX + "sync")
            .description("Time to sync an engine's files to disk")
            .serviceLevelObjectives(LatencyBuckets.latencies())
            .register(registry);
    this.compactions =
        Timer.builder(PREFIX + "compaction")
            .description("Duration of compactions")
            .register(registry);
    this.compactionRead = bytes("compaction.read", "Bytes read by compactions");
    this.compactionWritten = bytes("compaction.written", "Bytes written by compactions");
    this.stalls =
        Timer.builder(PREFIX + "stall")
            .description("Time that writes were stalled by background work")
            .register(registry);
    this.damages = counter("damages", "Corruptions detected by the engines");
    this.failures = counter("background.failures", "Failures of background tasks");
    this.indexWarnings = counter("index.warnings", "Times that index memory ran low");
  }

  private Counter counter(String name, String description) {
    return Counter.builder(PREFIX + name).description(description).register(registry);
  }

  private Counter bytes(String name, String description) {
    return Counter.builder(PREFIX + name)
        .baseUnit("bytes")
        .description(description)
        .register(registry);
  }

  @Override
  public void synced(long nanos, long writes) {
    syncs.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
    compactions.record(nanos, TimeUnit.NANOSECONDS);
    compactionRead.increment((double) bytesRead);
    compactionWritten.increment((double) bytesWritten);
  }

  @Override
  public void stalled(long nanos) {
    stalls.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void damaged(String place) {
    damages.increment();
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    indexWarnings.increment();
  }

  @Override
  public void backgroundFailed(Throwable error) {
    failures.increment();
  }
}
