package dev.quoin.kv.bench.cluster.failures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the failure benchmark on real nodes, which it kills, restarts and pauses. */
class FailuresCommandTest {
  @TempDir Path data;

  private final CommandRunner bench = new CommandRunner(FailuresCommand::new);

  @Test
  @Tag("campaign")
  void failureBenchmarkReportsFailoverAndCatchUpAndDeletesItsData() {
    int code =
        bench.execute(
            "--events=kill,catch-up", // a rolling restart takes three times as long
            "--kills=1",
            "--clients=4",
            "--missed=100",
            "--seconds=0.5",
            "--heap=64m",
            "--set=cluster.shards=2",
            "--data=" + data);
    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .containsPattern("1 kills: \\d+ shard failovers")
        .contains("; 0 acknowledged writes lost")
        .containsPattern("n3 was paused for .* during catch-up \\(.*x\\)")
        .contains("== events ==", "(0 missing, 0 repeated)");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void failureBenchmarkRejectsInvalidOptions() {
    assertThat(bench.execute("--events=rain")).isEqualTo(2);
    assertThat(bench.err())
        .contains(
            "--events: rain (expected: all or some of kill, restart, catch-up, eventual-kill)");
    assertThat(bench.execute("--kills=0")).isEqualTo(2);
    assertThat(bench.execute("--clients=0")).isEqualTo(2);
    assertThat(bench.execute("--missed=0")).isEqualTo(2);
    assertThat(bench.execute("--seconds=0")).isEqualTo(2);
    assertThat(bench.execute("--heap=much")).isEqualTo(2);
    assertThat(bench.execute("--set=nothing")).isEqualTo(2);
  }
}
