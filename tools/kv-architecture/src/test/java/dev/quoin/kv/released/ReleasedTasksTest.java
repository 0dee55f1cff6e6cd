package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.QueuedJob;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Schedule;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the record store that a killed process of preview 10 left: a running task, a sequence, a
 * job for an instant, and indexes of prices, local times and null components.
 */
@Tag("compatibility")
final class ReleasedTasksTest {
  record Booking(@Nullable String room, LocalDateTime start) {}

  private static final LocalDateTime OPENING = LocalDateTime.parse("2027-01-01T09:00");

  @TempDir Path directory;
  private Kv kv;
  private RecordStore shop;

  private static Booking booking(long number) {
    return new Booking(number % 3 == 0 ? null : "r" + number % 3, OPENING.plusHours(number));
  }

  @BeforeEach
  void open() throws IOException {
    Release.TENTH.unpack("records", directory);
    kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("records"))));
    shop = RecordStore.of(kv, "shops", "acme");
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void indexesKeepTheirOrderAndTheSequenceContinues() {
    Index<Long, BigDecimal> byPrice =
        Index.of("price", BigDecimal.class, number -> BigDecimal.valueOf(number - 300, 2));
    Index<Long, Booking> bySlot = Index.unique("slot", Booking.class, ReleasedTasksTest::booking);
    Table<Long, Long> bookings = shop.table("bookings", Long.class, Codec.int64(), byPrice, bySlot);

    assertThat(bookings.by(byPrice).all().stream().map(Row::key)).hasSize(600).isSorted();
    assertThat(bookings.by(bySlot).all().first(2)).extracting(Row::key).containsExactly(3L, 6L);
    assertThat(bookings.by(bySlot).find(booking(11)).map(Row::key)).contains(11L);
    assertThat(bookings.verify()).isEmpty();
    assertThat(shop.sequence("bookings").next()).isEqualTo(601);
  }

  @Test
  void jobKeepsItsInstant() {
    assertThat(shop.queue("mails", Codec.utf8()).get("far").flatMap(QueuedJob::dueTime))
        .contains(Instant.parse("2099-01-31T12:00:00Z"));
  }

  /** A new task would wait for the next midnight. */
  @Test
  void interruptedTaskRunsItsLatestOccurrence() throws Exception {
    Platform later = new TestClock(Instant.parse("2027-02-01T12:00:00Z")).platform();
    CompletableFuture<Instant> occurrence = new CompletableFuture<>();
    try (Workers _ =
        shop.withPlatform(later)
            .task("report", Schedule.every(Duration.ofDays(1)))
            .start(job -> occurrence.complete(job.payload()))) {
      Awaits.until("the task", occurrence::isDone);
    }
    assertThat(occurrence).isCompletedWithValue(Instant.parse("2027-02-01T00:00:00Z"));
  }
}
