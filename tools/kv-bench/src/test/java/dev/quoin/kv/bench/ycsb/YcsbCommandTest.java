package dev.quoin.kv.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.bench.engines.TunedEngine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class YcsbCommandTest {
  @TempDir Path data;
  private final CommandRunner bench = new CommandRunner(YcsbCommand::new);

  @Test
  @Tag("campaign")
  void ycsbRunReportsResultsOfOneStoreWhenAnotherFails() {
    int code =
        bench.execute(
            "--stores=mmap",
            "--binding=" + QuoinBinding.class.getName(),
            "--workloads=a,e",
            "--records=200",
            "--threads=2",
            "--repeats=1",
            "--heap=64m",
            "-p",
            "operationcount=400",
            "-p",
            "dataintegrity=true",
            "--data=" + data);
    assertThat(code).as("%s", bench.output()).isEqualTo(3);
    assertThat(bench.output())
        .containsPattern("A +mmap +verify +\\d")
        .containsPattern("E +mmap +scan +\\d")
        .containsPattern("(?s)load, \\S+QuoinBinding: .*exactly\\s+one\\s+of\\s+quoin.endpoints")
        .doesNotContain(", mmap: ");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  @Tag("integration")
  void targetRateIsReportedWithoutTheOpeningAndWithTheLatencyFromTheDueTime() {
    int code =
        bench.execute(
            "--stores=tuned:slow",
            "--engine=" + TunedEngine.class.getName(),
            "--set=tuned:slow.work=1000000",
            "--durability=sync",
            "--workloads=c",
            "--records=50",
            "--threads=1",
            "--seconds=2",
            "--repeats=1",
            "--heap=64m",
            "-p=target=200",
            "--data=" + data);

    assertThat(code).as("%s", bench.output()).isZero();
    assertThat(bench.out())
        .contains("SYNC for an embedded engine")
        .containsPattern("C +tuned +intended-read +(18|19|20)\\d ")
        .containsPattern("C +tuned:slow +read +\\S+ +\\S+ +\\d{4}");
  }

  @Test
  void ycsbBenchmarkRejectsInvalidOptions() {
    for (String invalid :
        List.of(
            "--stores=paper",
            "--workloads=g",
            "--binding=no.Such",
            "--records=1",
            "-p=db=x",
            "--stores=,",
            "-p=quoin.engine=rocks")) {
      assertThat(bench.execute(invalid)).as(invalid).isEqualTo(2);
    }
  }
}
