package dev.quoin.kv.bench.cluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the watch benchmark on real nodes. */
@Tag("campaign")
class WatchCommandTest {
  @Test
  void watchBenchmarkReportsLagForRangeAndAllKeyWatches(@TempDir Path data) {
    CommandRunner bench = new CommandRunner(WatchCommand::new);
    int code =
        bench.execute(
            "--watchers=64",
            "--writes=400",
            "--seconds=1",
            "--warmup=0",
            "--burn-in=0.2",
            "--repeats=1",
            "--heap=64m",
            "--set=cluster.shards=2",
            "--data=" + data);
    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.output())
        .containsPattern("lag, one range per watch( +\\d\\S*){4}")
        .containsPattern("lag, all keys per watch( +\\d\\S*){4}");
  }
}
