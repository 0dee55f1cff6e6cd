package dev.quoin.kv.bench.cluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the watch benchmark on real nodes. */
@Tag("campaign")
class WatchCommandTest {
  @Test
  void watchBenchmarkReportsLagForRangeAndAllKeyWatches(@TempDir Path data) {
    StringWriter out = new StringWriter();
    int code =
        new CommandLine(new WatchCommand())
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(out, true))
            .execute(
                "--watchers=64",
                "--writes=400",
                "--seconds=1",
                "--warmup=0",
                "--burn-in=0.2",
                "--repeats=1",
                "--heap=64m",
                "--set=cluster.shards=2",
                "--data=" + data);
    assertThat(code).as(out.toString()).isZero();
    assertThat(out.toString())
        .containsPattern("lag, one range per watch( +\\d\\S*){4}")
        .containsPattern("lag, all keys per watch( +\\d\\S*){4}");
  }
}
