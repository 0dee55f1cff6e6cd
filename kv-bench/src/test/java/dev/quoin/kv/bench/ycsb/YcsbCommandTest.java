package dev.quoin.kv.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class YcsbCommandTest {
  @TempDir Path data;
  private final StringWriter output = new StringWriter();

  private int execute(String... arguments) {
    PrintWriter out = new PrintWriter(output, true);
    return new CommandLine(new YcsbCommand()).setOut(out).setErr(out).execute(arguments);
  }

  @Test
  @Tag("campaign")
  void ycsbRunReportsResultsOfOneStoreWhenAnotherFails() {
    int code =
        execute(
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
    assertThat(code).as("%s", output).isEqualTo(3);
    assertThat(output.toString())
        .containsPattern("A +mmap +verify +\\d")
        .containsPattern("E +mmap +scan +\\d")
        .containsPattern("QuoinBinding, workload load and later: .*exactly one of quoin.endpoints")
        .doesNotContain("mmap, workload");
    assertThat(data).isEmptyDirectory();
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
      assertThat(execute(invalid)).as(invalid).isEqualTo(2);
    }
  }
}
