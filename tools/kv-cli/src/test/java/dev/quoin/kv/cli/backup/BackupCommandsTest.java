package dev.quoin.kv.cli.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backup and restore commands on local stores and standalone nodes. */
@Tag("extended")
final class BackupCommandsTest {
  @TempDir Path directory;

  /** Runs a line in which {@code ~} stands for the directory of the test. */
  private String run(int code, String line) {
    Answer answer =
        new CommandLineFixture()
            .run(
                Stream.of(line.split(" ", -1))
                    .map(word -> word.replace("~", directory.toString()))
                    .toArray());
    assertThat(answer.code()).as(answer.err()).isEqualTo(code);
    return answer.out() + answer.err();
  }

  @ParameterizedTest
  @CsvSource({"mmap,rocks", "rocks,lmdb", "lmdb,mmap"})
  void backupOfOneEngineRestoresOntoAnother(String from, String to) {
    run(0, "put a 1 --data ~/store --engine " + from);
    run(0, "backup create --data ~/store --to ~/b");
    run(0, "put a 2 --data ~/store");
    assertThat(run(0, "backup create --data ~/store --to ~/b -w json")).contains("\"entries\":1");
    String first = run(0, "backup list --to ~/b -w simple").split("\t", -1)[0];
    run(0, "restore --from ~/b --at " + first + " --data ~/early --engine " + to);
    assertThat(run(0, "get a --data ~/early")).startsWith("1");
    assertThat(run(0, "backup prune --to ~/b --keep-last 1"))
        .contains("removed the backup of " + first);
    run(0, "restore --from ~/b --keyspace default --as late --data ~/early");
    assertThat(run(0, "get a --keyspace late --data ~/early")).startsWith("2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "restore --from ~/b --data ~/new",
        "salvage --data ~/store --to ~/new",
        "cluster create --from ~/store --nodes a --data ~/new"
      })
  void newStoreComesWithTheStepForHoldersOfLeasesAndNeedsNoConfirmation(String line) {
    run(0, "put a 1 --data ~/store");
    run(0, "backup create --data ~/store --to ~/b");

    assertThat(run(0, line)).contains("stop every process that holds a lease", "longest lease");
  }

  @Test
  void restoredKeyspaceKeepsItsValueLimit() {
    MmapOptions store = MmapOptions.at(directory.resolve("store"));
    Bytes large = Bytes.copyOf(new byte[2 << 20]);
    try (Kv kv =
        EmbeddedKv.open(
            MmapEngine.open(store), EmbeddedOptions.defaults().valueLimitBytes(3 << 20))) {
      kv.keyspace("scans").put(utf8("a"), large);
    }
    run(0, "backup create --data ~/store --to ~/b --take-over");

    assertThat(run(0, "restore --from ~/b --keyspace scans --as before --data ~/store"))
        .doesNotContain("warning");

    try (Kv kv = EmbeddedKv.open(MmapEngine.open(store))) {
      assertThat(kv.keyspace("before").get(utf8("a"))).map(Entry::value).contains(large);
    }
  }

  @Test
  void rateAndRetentionOptionsAcceptUnits() throws IOException {
    run(0, "put a 1 --data ~/store");
    String create = "backup create --data ~/store --to ~/b --rate ";
    run(0, create + "1");
    assertThat(run(2, create + "0.5")).contains("524288 bytes per second");
    assertThat(run(2, create + "900kB/s")).contains("900000 bytes per second");
    assertThat(run(2, create + "fast")).contains("such as 50MB");

    String prune = "backup prune --to ~/b --keep-last 1 --log-days=";
    run(0, prune + "0");
    run(0, prune + "36h");
    assertThat(run(2, prune + "-2")).contains("log -2 days");
    assertThat(run(2, prune + "long")).contains("such as 48h");
    assertThat(run(2, "certs create --dir ~/c --days 36h")).contains("whole number of days");
    assertThat(run(2, "certs create --dir ~/c --days 96000h")).contains("--days: 4000 ");

    Path config = directory.resolve("c.conf");
    Files.writeString(config, "quoin.backup { to = b, log.days = 100001h }");
    run(0, "config --config ~/c.conf");
    Files.writeString(config, "quoin.backup { to = b, log.days = 100001 }");
    assertThat(run(2, "config --config ~/c.conf")).contains("0 to 100000 days");
  }

  @Test
  void backupCommandsReportMisuseAndCorruptFiles() throws IOException {
    run(0, "put a 1 --data ~/store");
    assertThat(run(1, "backup list --to ~/b")).contains("no backup");
    assertThat(run(2, "backup create --data ~/store --to ~/store/b")).contains("inside the store");
    run(0, "backup create --data ~/store --to ~/b");
    assertThat(run(0, "backup list --to ~/b")).contains("restorable: 20");
    Files.writeString(directory.resolve("c.conf"), "quoin { store.data = d, backup.to = d/b }");
    assertThat(run(2, "server --check --config ~/c.conf")).contains("outside quoin.store.data");
    assertThat(run(2, "backup prune --to ~/b")).contains("--keep-last");
    assertThat(run(2, "restore --from ~/b")).contains("no restore target");
    assertThat(run(2, "restore --from ~/b --data ~/store")).contains("is not empty");
    assertThat(run(2, "restore --from ~/b --data ~/new --at 2026-12-18T14:03:00")).contains("zone");
    assertThat(run(2, "restore --from ~/b --data ~/new --at 5m")).contains("do not cover");
    assertThat(run(2, "restore --from ~/b --data ~/new --nodes a")).contains("whole cluster");
    assertThat(run(1, "restore --from ~/b --data ~/store --keyspace default")).contains("--as");

    Path part = Platform.system().files().list(directory.resolve("b/data")).get(0);
    Files.writeString(part, "rubbish");
    assertThat(run(5, "backup verify --to ~/b")).contains(part.toString(), "keyspace default");
    assertThat(run(5, "restore --from ~/b --data ~/new")).contains("--skip-damaged");
    assertThat(directory.resolve("new")).doesNotExist();
    assertThat(run(0, "restore --from ~/b --data ~/new --skip-damaged"))
        .contains("skipped: " + part);
    assertThat(run(0, "get a --data ~/store")).startsWith("1");
  }

  @Test
  void standaloneNodeRestoresFromManualAndAutomaticBackups() throws Exception {
    String text = LocalNodes.standaloneConfig(directory + "/node", directory + "/own");
    try (Node node = Node.start(NodeConfig.parse(text, "test", Map.of()))) {
      String at = " --endpoints " + node.endpoints().get("main");
      Awaits.until(() -> node.facts().containsKey("backup_latest"));
      run(0, "put a 1" + at);
      run(0, "backup create --to ~/b" + at);
      assertThat(
              run(
                  2,
                  "backup create --to ~/b --transport grpc --endpoints "
                      + node.endpoints().get("grpc")))
          .contains("netty");
      run(0, "restore --from ~/b --keyspace default --as again" + at);
    }
    run(0, "restore --from ~/own --data ~/new");
    assertThat(run(0, "get a --keyspace again --data ~/new")).startsWith("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "daily", "0 25 * * *", "0 0 3 * * *", "0 0 30 2 *"})
  void invalidOrImpossibleCronScheduleIsRejected(String cron) {
    assertThatThrownBy(
            () -> NodeConfig.parse("quoin {}", "test", Map.of("QUOIN_BACKUP_SCHEDULE", cron)))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("quoin.backup.schedule");
  }

  @ParameterizedTest
  @CsvSource({
    "@hourly, 2026-01-01T13:00:00Z",
    "@daily, 2026-01-02T00:00:00Z",
    "@weekly, 2026-01-04T00:00:00Z",
    "@monthly, 2026-02-01T00:00:00Z",
    "0 3 * * SUN-THU, 2026-01-04T03:00:00Z",
    "0 3 * * sun-fri, 2026-01-02T03:00:00Z"
  })
  void cronMacrosAndDayNamesGiveTheNextRunTime(String cron, Instant next) {
    String text = "quoin.backup { to = backups, trial-restore = \"%s\" }".formatted(cron);
    Instant thursdayNoon = Instant.parse("2026-01-01T12:00:00Z");
    assertThat(NodeConfig.parse(text, "test", Map.of()).backup().nextTrial().apply(thursdayNoon))
        .isEqualTo(next);
  }

  @Test
  void refusedCopyIsAdvisedOnlyAboutItsBackupLocation() {
    run(0, "put a 1 --data ~/original");
    run(0, "backup create --data ~/original --to ~/shared");
    run(0, "restore --from ~/shared --data ~/copy");
    run(0, "put a 2 --data ~/original");
    run(0, "backup create --data ~/original --to ~/shared");

    assertThat(run(3, "backup create --data ~/copy --to ~/shared"))
        .contains("its own location", "--take-over")
        .doesNotContain("directory or port");
  }
}
