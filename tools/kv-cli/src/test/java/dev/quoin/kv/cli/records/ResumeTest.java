package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.command.LoadCheckpoints;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A load has stopped at a malformed last line, which has been removed since. */
class ResumeTest {
  private static final int RECORDS = 10_000;

  private final CommandLineFixture kv = new CommandLineFixture();
  @TempDir Path directory;

  @BeforeEach
  void interruptALoad() throws IOException {
    String text = IntStream.range(0, RECORDS).mapToObj(i -> i + "\tloaded\n").collect(joining());
    Files.writeString(directory.resolve("users.tsv"), text + "broken\n");
    assertThat(kv.run("load", directory.resolve("users.tsv"), users()).code()).isEqualTo(2);
    Files.writeString(directory.resolve("users.tsv"), text);
  }

  private Object[] users() {
    return new Object[] {"--keyspace", "users", "--data", directory.resolve("data")};
  }

  private String loadAgain() {
    return kv.succeed("load", directory.resolve("users.tsv"), users()).err();
  }

  private void change(Consumer<EmbeddedKv> change) {
    MmapOptions options = MmapOptions.at(directory.resolve("data"));
    try (EmbeddedKv store = EmbeddedKv.open(MmapEngine.open(options))) {
      change.accept(store);
    }
  }

  private static void overwriteAll(EmbeddedKv store) {
    IntStream.range(0, RECORDS).forEach(i -> store.keyspace("users").put(utf8("" + i), utf8("x")));
  }

  @Test
  void resumedLoadKeepsWhatAnApplicationHasWrittenToTheLoadedPart() {
    change(ResumeTest::overwriteAll);

    assertThat(loadAgain()).contains("resuming after record").doesNotContain("warning");
    assertThat(kv.succeed("get", "7", users()).out()).isEqualTo("x\n");
  }

  @Test
  void loadResumesAlthoughItsRecordsHaveBeenEvicted() {
    change(
        store -> {
          store.setCapacity("users", Capacity.ofEntries(100));
          store.keyspace("users").deleteRange(KeyRange.all());
        });

    assertThat(loadAgain()).contains("resuming after record");
  }

  @Test
  void loadStartsAgainIfAnApplicationHasCreatedTheDroppedKeyspace() {
    change(
        store -> {
          store.dropKeyspace("users");
          store.keyspace("users").put(utf8("7"), utf8("x"));
        });

    assertThat(loadAgain()).contains("loading from the start");
    assertThat(kv.succeed("count", users()).out()).isEqualTo(RECORDS + "\n");
  }

  @Test
  void loadStartsAgainAfterARestoreOfOtherValues() {
    Path backups = directory.resolve("backups");
    change(ResumeTest::overwriteAll);
    kv.succeed("backup", "create", "--to", backups, "--data", directory.resolve("data"));
    change(store -> store.dropKeyspace("users"));
    kv.succeed("restore", "--from", backups, users());

    loadAgain();

    assertThat(kv.succeed("get", "7", users()).out()).isEqualTo("loaded\n");
  }

  @Test
  void checkpointOfAnEarlierReleaseResumesWithAWarning() {
    change(
        store -> {
          Keyspace checkpoints = store.keyspace(LoadCheckpoints.KEYSPACE);
          Entry saved = checkpoints.scan(Scan.all()).entries().get(0);
          checkpoints.put(saved.key(), saved.value().slice(0, 4 * Long.BYTES));
        });

    assertThat(loadAgain()).contains("resuming after record", "warning", "--restart");
    assertThat(kv.succeed("count", users()).out()).isEqualTo(RECORDS + "\n");
  }
}
