package dev.quoin.kv.cli.recordstore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TableCommandTest {
  private static final Index<String, String> TEXT =
      Index.of("text", String.class, (String row) -> row);

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Answer run(String command) {
    return kv.run(command.split(" ", -1), "--data", directory);
  }

  @BeforeEach
  void createTables() {
    try (Kv store = EmbeddedKv.open(directory)) {
      RecordStore shop = RecordStore.of(store, "shop");
      shop.table("orders", Long.class, Codec.utf8(), TEXT).put(1L, "a");
      shop.table("notes", Long.class, Codec.utf8()).put(1L, "a");
    }
  }

  @Test
  void listShowsEveryTableAndIndex() {
    assertThat(run("table list").out())
        .isEqualTo(
            "shop\tshop\tnotes\tno indexes\nshop\tshop\torders\tindex text\tversion 1\tready\n");
    assertThat(run("table list -w json").out())
        .contains(
            "\"table\":\"notes\"}",
            "\"index\":\"text\",\"version\":1,\"unique\":false,\"state\":\"ready\",\"percent\":100,\"notes\":0}");
    assertThat(run("table list -w table").out().lines()).hasSize(3);
    assertThat(run("table watch orders").out()).endsWith("ready\n");
  }

  @Test
  void watchOfADirectoryEndsBecauseNoProcessCanBuild() {
    try (Kv store = EmbeddedKv.open(directory)) {
      RecordStore.of(store, "shop").table("orders", Long.class, Codec.utf8()).put(2L, "b");
    }
    Answer answer = run("table watch orders");
    assertThat(answer.out()).endsWith("catching-up, 1 notes\n");
    assertThat(answer.err()).contains("start the application").doesNotContain("dropIndex");
    assertThat(answer.code()).isEqualTo(1);
  }

  @Test
  void listWarnsOfAnIndexWhoseNotesHaveWaitedForAnHour() {
    FakeClock earlier = new FakeClock();
    earlier.setWallMillis(Platform.system().clock().wallMillis() - Duration.ofHours(2).toMillis());
    try (Kv store = EmbeddedKv.open(directory)) {
      RecordStore.of(store, "shop")
          .withPlatform(Platform.system().withClock(earlier))
          .table("orders", Long.class, Codec.utf8())
          .delete(1L);
    }

    Answer answer = run("table list");

    assertThat(answer.code()).isZero();
    assertThat(answer.err()).contains("index text", "dropIndex", "kv table drop-index");
  }

  @Test
  void indexIsDroppedOnlyAfterAConfirmation() {
    assertThat(run("table drop-index orders text 2 --yes").code()).isEqualTo(1);
    assertThat(run("table drop-index orders text 1").code()).isEqualTo(1);
    assertThat(run("table list").out()).endsWith("ready\n");

    assertThat(run("table drop-index orders text 1 --yes").out()).isEqualTo("OK\n");
    assertThat(run("table list").out()).endsWith("dropped\n");
  }
}
