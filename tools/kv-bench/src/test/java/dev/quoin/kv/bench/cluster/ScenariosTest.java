package dev.quoin.kv.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.bench.cluster.backup.BackupCommand;
import dev.quoin.kv.bench.cluster.eventual.EventualCommand;
import dev.quoin.kv.bench.cluster.transactions.TransactionsCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Very short runs of the scenario commands on real nodes. */
@Tag("campaign")
class ScenariosTest {
  @TempDir Path data;

  private String run(Supplier<?> command, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--clients=2",
                "--seconds=0.3",
                "--warmup=0",
                "--burn-in=0.2",
                "--repeats=1",
                "--heap=96m",
                "--set=cluster.shards=2",
                "--data=" + data));
    arguments.addAll(List.of(more));
    CommandRunner bench = new CommandRunner(command);
    int code = bench.execute(arguments.toArray(String[]::new));

    assertThat(code).as("%s", bench.output()).isZero();
    assertThat(data).isEmptyDirectory();
    return bench.output();
  }

  @Test
  void transactionBenchmarkReportsRatioToPlainPuts() {
    assertThat(run(TransactionsCommand::new))
        .containsPattern("one-shard transaction / put +\\d\\S*x")
        .contains("2 clients insert a row", "2 clients look up", "2 clients add jobs")
        .contains("2 clients reserve a product", "1 client reserves a product")
        .contains("2 clients read and update a row", "2 clients count 100 rows")
        .containsPattern("transfer with tryDecrement / with get and put +\\d\\S*x")
        .containsPattern("increment one key: slowest client / mean +\\d\\S*x");
  }

  @Test
  void eventualConsistencyBenchmarkReportsRatiosToStrongConsistency() {
    assertThat(run(EventualCommand::new))
        .containsPattern("fast writes / strict writes +\\d\\S*x")
        .containsPattern("local reads / linearizable reads +\\d\\S*x");
  }

  @Test
  void backupBenchmarkReportsBackupOverheadAndRestoreTime() {
    assertThat(run(BackupCommand::new, "--keys=200", "--writes=100"))
        .containsPattern("with / without a backup +\\d\\S*x")
        .containsPattern("keys changed +wrote \\d")
        .containsPattern("to the first write +\\d");
  }
}
