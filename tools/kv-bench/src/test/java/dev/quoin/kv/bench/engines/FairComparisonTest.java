package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares copies of a {@link TunedEngine}, whose true differences are known. */
@Tag("integration")
class FairComparisonTest {
  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(EnginesCommand::new);

  private int run(String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("--quick", "--heap=64m", "--keys=500", "--data=" + directory));
    arguments.add("--engine=" + TunedEngine.class.getName());
    arguments.addAll(List.of(more));
    return bench.execute(arguments.toArray(String[]::new));
  }

  /**
   * The backlog holds the work of one turn of 50 ms, which would be done for free in each turn of
   * the other store. The deferring store would then be twice as fast.
   */
  @Test
  void backgroundThreadGetsNoTimeDuringTheTurnsOfOthers() {
    int code =
        run(
            "--workloads=get",
            "--repeats=1",
            "--cap-seconds=2",
            "--contenders=tuned,tuned:deferring",
            "--set=tuned.work=100000",
            "--set=tuned:deferring.work=100000",
            "--set=tuned:deferring.backlog=500");

    assertThat(code).as(bench.output()).isZero();
    Matcher rates = Pattern.compile("get +ops/s +([\\d.]+)K +([\\d.]+)K").matcher(bench.out());
    assertThat(rates.find()).as(bench.out()).isTrue();
    // With 100 µs for each get, the thread does 10,000 in a second. It also runs during the 3 ms of
    // its own store's turn in which calls are prepared and verified.
    assertThat(Double.parseDouble(rates.group(2))).isLessThan(12);
  }

  @Test
  void ownWorkloadComparesTwoCopiesOfAnEngineAndPlotsThem() {
    Path html = directory.resolve("report.html");
    int code =
        run(
            "--mix=get=90,put=10",
            "--distribution=zipfian",
            "--value-bytes=100-2KiB",
            "--threads=1,2",
            "--duration=300ms",
            "--repeats=1",
            "--contenders=tuned",
            "--set=tuned:slow.work=50000",
            "--html=" + html);

    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .contains("== 90% get, 10% put, zipfian, 2 threads; values of 100-2048 bytes")
        .contains("* tuned:slow: through Kv; work=50000")
        .containsPattern("reads: p99.9 +µs +\\d\\S* +\\d")
        .containsPattern("writes: max +µs +\\d\\S* +\\d")
        .doesNotContain("put, random order");
    assertThat(bench.err()).containsPattern("round 1: tuned, .*; about \\d+ s left");
    assertThat(html).content().contains("<polyline", "p99 · µs");
  }

  @Test
  void storeThatCannotKeepAFixedRateIsNamedAndHasNoFigures() {
    int code =
        run(
            "--rate=500",
            "--threads=1",
            "--duration=2s",
            "--repeats=1",
            "--contenders=tuned,tuned:slow",
            "--set=tuned:slow.work=5000000");

    assertThat(code).as(bench.output()).isEqualTo(3);
    assertThat(bench.out()).containsPattern("reads: p99 +µs +\\d\\S* +behind");
    assertThat(bench.err())
        .contains("error: tuned:slow, 80% get, 20% put, 1 thread: it fell behind the 500 calls");
  }
}
