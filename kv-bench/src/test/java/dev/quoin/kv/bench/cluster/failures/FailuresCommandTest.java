package dev.quoin.kv.bench.cluster.failures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the failure benchmark on real nodes, which it kills, restarts and pauses. */
class FailuresCommandTest {
  @TempDir Path data;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int execute(String... arguments) {
    return new CommandLine(new FailuresCommand())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  @Test
  @Tag("campaign")
  void failureBenchmarkReportsFailoverAndCatchUpAndDeletesItsData() throws Exception {
    int code =
        execute(
            "--events=kill,catch-up", // a rolling restart takes three times as long
            "--kills=1",
            "--clients=4",
            "--missed=100",
            "--seconds=0.5",
            "--heap=64m",
            "--set=cluster.shards=2",
            "--data=" + data);
    assertThat(code).as(err + "\n" + out).isZero();
    assertThat(out.toString())
        .containsPattern("1 kills: \\d+ shard failovers")
        .contains("; 0 acknowledged writes lost")
        .containsPattern("n3 was paused for .* during catch-up \\(.*x\\)")
        .contains("== events ==", "(0 missing, 0 repeated)");
    try (Stream<Path> left = Files.list(data)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void failureBenchmarkRejectsInvalidOptions() {
    assertThat(execute("--events=rain")).isEqualTo(2);
    assertThat(err.toString())
        .contains(
            "--events: rain (expected: all or some of kill, restart, catch-up, eventual-kill)");
    assertThat(execute("--kills=0")).isEqualTo(2);
    assertThat(execute("--clients=0")).isEqualTo(2);
    assertThat(execute("--missed=0")).isEqualTo(2);
    assertThat(execute("--seconds=0")).isEqualTo(2);
    assertThat(execute("--heap=much")).isEqualTo(2);
    assertThat(execute("--set=nothing")).isEqualTo(2);
  }
}
