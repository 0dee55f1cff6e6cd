package dev.quoin.kv.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the engines benchmark with real child processes. */
class EnginesCommandTest {
  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(EnginesCommand::new);

  @Test
  @Tag("campaign")
  void enginesBenchmarkWritesReportsAndDeletesItsData() throws Exception {
    Path data = directory.resolve("data");
    Path json = directory.resolve("report/out.json");
    Path chart = directory.resolve("report/out.svg");
    int code =
        bench.execute(
            "--quick",
            "--keys=200",
            "--heap=64m",
            "--contenders=lmdb-raw",
            "--workloads=put,get",
            "--data=" + data,
            "--json=" + json,
            "--chart=" + chart);
    assertThat(code).as(bench.err()).isZero();
    assertThat(bench.out())
        .containsPattern("put BUFFERED +lmdb-raw")
        .containsPattern("map-read BUFFERED +floor");
    assertThat(bench.err()).contains("lmdb-raw").contains("round 1: put, shuffled");
    assertThat(json).content().contains("\"opsPerSecond\"");
    assertThat(chart).content().contains("<svg");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void enginesBenchmarkReportsAChildProcessThatRunsOutOfMemory() {
    int code =
        bench.execute(
            "--quick",
            "--keys=100000",
            "--heap=8m",
            "--contenders=mvstore",
            "--workloads=put",
            "--data=" + directory);
    assertThat(bench.output()).contains("OutOfMemory");
    assertThat(code).isEqualTo(3);
  }

  @Test
  void enginesBenchmarkRejectsInvalidOptions() {
    assertThat(bench.execute("--contenders=nobody")).isEqualTo(2);
    assertThat(bench.err()).contains("--contenders: nobody (expected: some of");
    assertThat(bench.execute("--workloads=nothing")).isEqualTo(2);
    assertThat(bench.execute("--durability=maybe")).isEqualTo(2);
    assertThat(bench.execute("--value-bytes=1")).isEqualTo(2);
  }

  @Test
  void benchmarkSettingsOptionListsTheConfigurationOfThirdPartyEngines() {
    assertThat(bench.execute("--settings")).isZero();
    assertThat(bench.out()).contains("mvstore", "xodus", "mapdb", "chronicle", "SYNC      —");
  }
}
