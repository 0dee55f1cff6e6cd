package dev.quoin.kv.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.cluster.backup.BackupCommand;
import dev.quoin.kv.bench.cluster.eventual.EventualCommand;
import dev.quoin.kv.bench.cluster.transactions.TransactionsCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Very short runs of the scenario commands on real nodes. */
@Tag("campaign")
class ScenariosTest {
  @TempDir Path data;

  private String run(Object command, String... more) {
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
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);

    int code =
        new CommandLine(command).setOut(out).setErr(out).execute(arguments.toArray(String[]::new));

    assertThat(code).as("%s", output).isZero();
    assertThat(data).isEmptyDirectory();
    return output.toString();
  }

  @Test
  void transactionBenchmarkReportsRatioToPlainPuts() {
    assertThat(run(new TransactionsCommand()))
        .containsPattern("one-shard transaction / put +\\d\\S*x")
        .containsPattern("increment one key: slowest client / mean +\\d\\S*x");
  }

  @Test
  void eventualConsistencyBenchmarkReportsRatiosToStrongConsistency() {
    assertThat(run(new EventualCommand()))
        .containsPattern("fast writes / strict writes +\\d\\S*x")
        .containsPattern("local reads / linearizable reads +\\d\\S*x");
  }

  @Test
  void backupBenchmarkReportsBackupOverheadAndRestoreTime() {
    assertThat(run(new BackupCommand(), "--keys=200", "--writes=100"))
        .containsPattern("with / without a backup +\\d\\S*x")
        .containsPattern("keys changed +wrote \\d")
        .containsPattern("to the first write +\\d");
  }
}
