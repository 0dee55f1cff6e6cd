package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.QueueCounts;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the table and the queue that a killed process of preview 9 left. The table has a dropped
 * index, and its last 30 rows come from a process that declared only one of the other three.
 */
@Tag("compatibility")
final class ReleasedRecordsTest {
  private static final long ROWS = 1_500;
  private static final List<String> CITIES = List.of("oslo", "köln", "rome");

  private static final Index<String, String> BY_CITY =
      Index.of("city", String.class, ReleasedRecordsTest::city);
  private static final Index<String, String> BY_MAIL =
      Index.unique("mail", String.class, user -> user.substring(user.indexOf(',') + 1));
  private static final Index<String, String> BY_LETTER =
      Index.multi(
          "letters",
          String.class,
          user -> city(user).chars().mapToObj(Character::toString).toList());

  @TempDir Path directory;
  private Kv kv;
  private RecordStore shop;

  private static String city(String user) {
    return user.substring(0, user.indexOf(','));
  }

  private static String mail(long id) {
    return "u%s@example.org".formatted(id);
  }

  @BeforeEach
  void open() throws IOException {
    Release.NINTH.unpack("records", directory);
    kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("records"))));
    shop = RecordStore.of(kv, "shops", "acme");
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void tableKeepsItsRowsIndexesAndPageTokens() throws IOException {
    Table<Long, String> users =
        shop.table("users", Long.class, Codec.utf8(), BY_CITY, BY_MAIL, BY_LETTER);

    assertThat(users.stream().map(Row::value))
        .containsExactlyElementsOf(
            LongStream.range(0, ROWS)
                .mapToObj(id -> CITIES.get((int) (id % 3)) + "," + mail(id))
                .toList());
    assertThat(users.by(BY_CITY).equalTo("rome").stream()).hasSize(500);
    assertThat(users.by(BY_LETTER).equalTo("l").stream()).hasSize(1_000);
    assertThat(users.by(BY_MAIL).equalTo(mail(ROWS - 1)).stream().map(Row::key))
        .containsExactly(ROWS - 1);
    String secondPage = Files.readString(directory.resolve("records.token"));
    assertThat(users.by(BY_CITY).page("oslo", 2, secondPage).entries())
        .extracting(Row::key)
        .containsExactly(15L, 18L);
    users.awaitIndexes(Duration.ofMinutes(1));
    assertThat(users.verify()).isEmpty();
  }

  @Test
  void queueKeepsItsWaitingDelayedRunningAndDeadJobs() throws Exception {
    WorkQueue<String> mails = shop.queue("mails", Codec.utf8());

    assertThat(mails.counts())
        .extracting(QueueCounts::waiting, QueueCounts::running, QueueCounts::dead)
        .containsExactly(51L, 1L, 1L);
    assertThat(mails.deadLetters(10, null).entries())
        .singleElement()
        .asString()
        .contains("bounced");
    assertThat(mails.addIfAbsent("delayed", "twice")).isFalse();
    assertThat(mails.retry("dead")).isTrue();

    Set<String> payloads = ConcurrentHashMap.newKeySet();
    try (Workers _ = mails.start(2, job -> payloads.add(job.payload()))) {
      Awaits.until("all due jobs", () -> payloads.size() == 52);
    }
    assertThat(payloads).contains("running", "dead", "waiting49").doesNotContain("delayed");
  }
}
