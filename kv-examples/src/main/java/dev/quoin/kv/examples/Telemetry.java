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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a service that keeps the readings of devices for some days. Each day has its own
 * keyspace, because dropping that costs far less than an expiry on each reading. Every instance
 * mirrors the settings, and one of them drops the old days and creates the next. It runs unchanged
 * on any {@link Kv}.
 */
public final class Telemetry implements AutoCloseable {
  /** The key of a reading. Its first component is its route, so a device's day is in one shard. */
  public record ReadingId(String device, Instant time) {}

  private static final TupleCodec<ReadingId> IDS = TupleCodec.of(ReadingId.class);
  private static final String DAY = "readings-";

  /** Matches no other keyspace with that prefix, such as a restored copy of a day. */
  private static final Pattern DAY_NAME = Pattern.compile(DAY + "\\d{4}-\\d{2}-\\d{2}");

  private final Kv kv;
  private final InstantSource clock;
  private final Mirror<String, Long> settings;
  private final LeaderTask retention;
  private volatile @Nullable LocalDate createdToday;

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
                  while (true) {
                    dropOldDays();
                    // In a cluster, even a transaction that only reads a day would create its
                    // keyspace, with the wrong route.
                    create(today());
                    create(today().plusDays(1));
                    Thread.sleep(cleanupInterval.toMillis());
                  }
                })
            .start();
  }

  /**
   * Stores readings that one device took on one day, in one atomic write. Returns false, and stores
   * nothing, if that day is no longer kept.
   */
  public boolean record(String device, LocalDate day, Map<Instant, Long> readings) {
    LocalDate today = today();
    if (day.isBefore(today) && day.isBefore(oldestDay())) {
      return false;
    }
    // Another instance may have dropped any earlier day, so only today's creation is remembered.
    if (!day.equals(today)) {
      create(day);
    } else if (!today.equals(createdToday)) {
      create(today);
      createdToday = today;
    }
    readings(day)
        .batch(batch ->
            readings.forEach((time, value) -> batch.put(new ReadingId(device, time), value)));
    return true;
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

  private void create(LocalDate day) {
    kv.createKeyspace(DAY + day, Route.tuple());
  }

  private LocalDate today() {
    return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
  }

  private LocalDate oldestDay() {
    // Without the settings, the default could drop days that they say to keep.
    settings.awaitComplete(Duration.ofMinutes(1));
    return today().minusDays(settings.asMap().getOrDefault("days", 7L));
  }

  private void dropOldDays() {
    String oldest = DAY + oldestDay();
    for (String name : kv.keyspaces()) {
      // ISO dates sort by time.
      if (DAY_NAME.matcher(name).matches() && name.compareTo(oldest) < 0) {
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
