package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads dumps of a table with a unique index, whose rows fill several chunks. */
@Tag("extended")
class TableLoadTest {
  private static final int ROWS = 1_200;
  private static final Index<String, String> MAIL = Index.unique("mail", String.class, it -> it);
  private static final String ROWS_ONLY = "{shop}(\"users\")";

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();
  private Path store;
  private Path file;

  @BeforeEach
  void createTable() {
    store = directory.resolve("store");
    file = directory.resolve("dump.jsonl");
    withTable(users ->
        users.insertAll(
            LongStream.range(0, ROWS).mapToObj(id -> new Row<>(id, "u" + id)).toList()));
    dump("{shop}");
  }

  private void withStore(Consumer<RecordStore> action) {
    try (Kv opened = EmbeddedKv.open(store)) {
      action.accept(RecordStore.of(opened, Kv.DEFAULT_KEYSPACE, "shop"));
    }
  }

  private void withTable(Consumer<Table<Long, String>> action) {
    withStore(shop -> action.accept(shop.table("users", Long.class, Codec.utf8(), MAIL)));
  }

  private void dump(String prefix) {
    kv.succeed("dump", file, "--readable", "--prefix", prefix, "--data", store);
  }

  private void load(Object... options) {
    kv.succeed("load", file, options, "--data", store);
  }

  private void assertRefused() {
    Answer answer = kv.run("load", file, "--data", store);
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err()).contains("table users of shop", "putAll", "Table.drop");
  }

  private void assertIndexed(long rows) {
    withTable(users -> {
      users.awaitIndexes(Duration.ofMinutes(1));
      assertThat(users.by(MAIL).all().count()).isEqualTo(users.count()).isEqualTo(rows);
      assertThat(users.verify()).isEmpty();
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"{shop}", ROWS_ONLY})
  void dumpIsRefusedOverATableThatHasChanged(String prefix) {
    dump(prefix);
    withTable(users -> {
      users.put(1_000L, "moved");
      users.insert(-1L, "u1000");
    });

    assertRefused();

    assertIndexed(ROWS + 1);
    withTable(users -> assertThat(users.get(1_000L)).contains("moved"));
  }

  @Test
  void listOfADumpDoesNotHideTheNotesOfLaterRows() {
    withStore(shop -> shop.table("users", Long.class, Codec.utf8()).insert(-1L, "noted"));

    load();

    assertIndexed(ROWS + 1);
  }

  @Test
  void dumpWithItsEntriesFirstLeavesTheIndexOfAChangedTableIntact() throws IOException {
    Files.write(file, Files.readAllLines(file).reversed());
    withTable(users -> {
      users.put(1_000L, "moved");
      users.insert(-1L, "u1000");
    });

    assertRefused();

    withTable(users -> assertThat(users.by(MAIL).find("u1000")).contains(new Row<>(-1L, "u1000")));
    assertIndexed(ROWS + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wholeDumpIsCopiedExactlyWithItsIndexesBuilt(boolean hasOtherTable) throws IOException {
    Index<String, String> sparse = Index.of("a", String.class, it -> it.equals("u1") ? it : null);
    withStore(shop ->
        shop.table("users", Long.class, Codec.utf8(), MAIL, sparse)
            .awaitIndexes(Duration.ofMinutes(1)));
    dump("{shop}");
    String dumped = Files.readString(file);
    store = directory.resolve("other");
    if (hasOtherTable) {
      kv.succeed("put", "{other}", "1", "--data", store);
    }

    load();

    dump("{shop}");
    assertThat(file).hasContent(dumped);
    withTable(users -> assertThat(users.by(MAIL).find("u7")).contains(new Row<>(7L, "u7")));
  }

  @ParameterizedTest
  @ValueSource(ints = {700, ROWS + 700})
  void failedLoadContinuesAfterTheApplicationHasBuiltTheIndex(int written) throws IOException {
    store = directory.resolve("other");
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.add(written, "no JSON");
    Path broken = Files.write(directory.resolve("broken.jsonl"), lines);
    assertThat(kv.run("load", broken, "--data", store).code()).isNotZero();
    assertIndexed(written > ROWS ? ROWS : 512);

    load();

    assertIndexed(ROWS);
  }

  @Test
  void wholeDumpDoesNotHideRowsThatWereLoadedBefore() throws IOException {
    withTable(users -> users.insert(-1L, "earlier"));
    Path whole = Files.copy(file, directory.resolve("whole.jsonl"));
    dump(ROWS_ONLY);
    store = directory.resolve("other");
    load();

    file = whole;
    load();

    assertIndexed(ROWS + 1);
  }

  @Test
  void keysThatOnlyLookLikeThoseOfATableAreStored() throws IOException {
    store = directory.resolve("own");
    for (String key : List.of("{t}(\"docs\", 1)", "{t}(\"docs/readme\", 1, 2)")) {
      kv.succeed("put", key, "1", "--readable", "--data", store);
    }
    dump("{t}");
    String dumped = Files.readString(file);
    store = directory.resolve("other");

    load();

    dump("{t}");
    assertThat(file).hasContent(dumped);
    assertThat(dumped).hasLineCount(2);
  }

  @Test
  void dumpLoadsOverItselfFromAFileAndAPipe() throws IOException {
    load();
    kv.withInput(Files.readString(file)).succeed("load", "-", "--format", "json", "--data", store);

    assertIndexed(ROWS);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 700, ROWS, ROWS + 1, ROWS + 700})
  void loadIntoAnEmptyKeyspaceContinuesAfterAnyRecord(int written) throws IOException {
    store = directory.resolve("other");
    Path first = directory.resolve("first.jsonl");
    Files.write(first, Files.readAllLines(file).subList(0, written));
    kv.succeed("load", first, "--data", store);

    // A load may have written more than it has acknowledged.
    load("--skip", Math.max(0, written - 100));

    assertIndexed(ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{shop}", ROWS_ONLY})
  void dumpLoadsIntoATableWhoseRowsWereAllDeleted(String prefix) {
    dump(prefix);
    List<Runnable> deletions =
        List.of(
            () -> withTable(users -> users.byKey().all().deleteAll()),
            () ->
                withStore(shop ->
                    shop.table("users", Long.class, Codec.utf8()).byKey().all().deleteAll()),
            () -> kv.succeed("del", "--readable", "--prefix", ROWS_ONLY, "--yes", "--data", store));
    for (Runnable deletion : deletions) {
      withTable(users -> users.insert(-1L, "later"));
      deletion.run();

      load();

      assertIndexed(ROWS);
    }
  }

  @Test
  void dumpWithItsEntriesFirstLoadsIntoATableWhoseRowsWereAllDeleted() throws IOException {
    Files.write(file, Files.readAllLines(file).reversed());
    withTable(users -> users.byKey().all().deleteAll());
    load();
    assertIndexed(ROWS);

    // This leaves entries that equal those of the file.
    kv.succeed("del", "--readable", "--prefix", ROWS_ONLY, "--yes", "--data", store);
    load();
    assertIndexed(ROWS);
  }

  @Test
  void dumpOfAnEmptyTableRemovesTheEntriesOfDeletedRows() {
    withTable(users -> users.byKey().all().deleteAll());
    dump("{shop}");
    withTable(users -> users.insert(-1L, "later"));
    kv.succeed("del", "--readable", "--prefix", ROWS_ONLY, "--yes", "--data", store);

    load();

    assertIndexed(0);
  }

  @Test
  void listIsNotWrittenAfterAnEarlierRecordHasFailed() throws IOException {
    store = directory.resolve("other");
    // A record that expires makes each record of its chunk a separate put, as in a cluster.
    String oversized =
        "{\"key\":\"%s\",\"value\":\"\",\"expires\":\"2999-01-01T00:00:00Z\"}"
            .formatted("x".repeat(2_000));
    List<String> lines = Files.readAllLines(file);
    Path broken =
        Files.write(
            directory.resolve("broken.jsonl"), List.of(oversized, lines.get(1), lines.get(ROWS)));
    assertThat(kv.run("load", broken, "--data", store).code()).isNotZero();

    load();

    assertIndexed(ROWS);
  }

  @Test
  void rowsOfATableWithoutIndexesReplaceTheStoredOnes() {
    withTable(users -> users.dropIndex("mail", 1));
    dump("{shop}");
    withTable(users -> users.put(1L, "moved"));

    load();

    withTable(users -> assertThat(users.get(1L)).contains("u1"));
  }
}
