package dev.quoin.kv.bench.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class SqliteCommandTest {
  @Test
  void everyLoadPassesItsCheckOnBothStores(@TempDir Path data) {
    CommandRunner bench = new CommandRunner(SqliteCommand::new);

    int code =
        bench.execute(
            "--clients=2",
            "--seconds=0.05",
            "--warmup=0",
            "--burn-in=0.02",
            "--repeats=1",
            "--data=" + data);

    assertThat(code).as("%s", bench.output()).isZero();
    assertThat(bench.output())
        .contains("journal_mode wal, synchronous FULL")
        .containsPattern("insert, 2 threads: Quoin / SQLite +[0-9.]+x")
        .containsPattern("reservation, 1 thread: Quoin / SQLite +[0-9.]+x")
        .containsPattern("job, 2 threads: Quoin / SQLite +[0-9.]+x")
        .containsPattern("index lookup, 1 thread: Quoin / SQLite +[0-9.]+x");
    assertThat(data).isEmptyDirectory();
  }
}
