package dev.quoin.kv.examples;

import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Route;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.Usage;
import dev.quoin.kv.recipes.LeaderTask;
import dev.quoin.kv.recipes.Mirror;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One instance of a service that keeps the readings of devices for some days. Each day has its own
 * keyspace, because dropping that costs far less than an expiry on each reading. Every instance
 * mirrors the settings, and one of them drops the old days. It runs unchanged on any {@link Kv}.
 */
public final class Telemetry implements AutoCloseable {
  /** The key of a reading. Its first component is its route, so a device's day is in one shard. */
  public record ReadingId(String device, Instant time) {}

  private static final TupleCodec<ReadingId> IDS = TupleCodec.of(ReadingId.class);
  private static final String DAY = "readings-";

  private final Kv kv;
  private final InstantSource clock;
  private final Mirror<String, Long> settings;
  private final LeaderTask retention;
  private final Set<LocalDate> createdDays = ConcurrentHashMap.newKeySet();

  public Telemetry(Kv kv, InstantSource clock, Duration cleanupInterval) {
    this.kv = kv;
    this.clock = clock;
    this.settings =
        Mirror.of(kv.keyspace("settings").typed(Codec.utf8(), Codec.int64()), KeyRange.all())
            .start();
    this.retention =
        LeaderTask.of(
                kv,
                "retention",
                token -> {
                  // Without the settings, the default could drop days that they say to keep.
                  settings.awaitComplete(Duration.ofMinutes(1));
                  while (true) {
                    dropOldDays();
                    Thread.sleep(cleanupInterval.toMillis());
                  }
                })
            .start();
  }

  /** Stores readings that one device took on one day, in one atomic write. */
  public void record(String device, LocalDate day, Map<Instant, Long> readings) {
    if (!createdDays.contains(day)) {
      kv.createKeyspace(DAY + day, Route.tuple());
      createdDays.add(day);
    }
    readings(day)
        .batch(batch ->
            readings.forEach((time, value) -> batch.put(new ReadingId(device, time), value)));
  }

  /** Returns the newest readings of a device on one day, which one shard answers. */
  public List<Long> latest(String device, LocalDate day, int count) {
    Scan newestFirst = Scan.range(IDS.prefix(device)).reversed().limit(count);
    return readings(day).stream(newestFirst).map(TypedEntry::value).toList();
  }

  public Usage usage(LocalDate day) {
    return readings(day).usage(KeyRange.all());
  }

  private TypedKeyspace<ReadingId, Long> readings(LocalDate day) {
    return kv.keyspace(DAY + day).typed(IDS, Codec.orderedInt64());
  }

  private void dropOldDays() {
    long days = settings.asMap().getOrDefault("days", 7L);
    LocalDate oldest = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).minusDays(days);
    for (String name : kv.keyspaces()) {
      if (name.startsWith(DAY) && LocalDate.parse(name.substring(DAY.length())).isBefore(oldest)) {
        kv.dropKeyspace(name);
      }
    }
  }

  @Override
  public void close() {
    retention.close();
    settings.close();
  }
}
