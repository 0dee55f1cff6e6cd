package dev.quoin.kv.bench.regression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.tck.internal.ReleaseJars;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegressionCommandTest {
  private static final String RELEASE = "3dce908";

  @TempDir Path directory;
  private final CommandRunner bench = new CommandRunner(RegressionCommand::new);

  private static Rates rates(double... current) {
    Rates rates = new Rates();
    Arrays.stream(current).forEach(rate -> rates.add(100, rate));
    return rates;
  }

  @Test
  void benchmarkFlagsASlowdownOnlyIfItExceedsNoiseAndTolerance() {
    Rates steady = rates(89, 90, 91, 90);
    assertThat(steady.ratio()).isCloseTo(0.9, within(0.001));
    assertThat(steady.noise()).isCloseTo(1.0145, within(0.001));
    assertThat(steady.isSlower(0)).isTrue();
    assertThat(steady.isSlower(0.1)).isFalse();
    assertThat(rates(60, 120, 75, 110).isSlower(0)).isFalse();
    assertThat(rates(120, 125, 118).isFaster()).isTrue();
    assertThat(rates(100, 100).isFaster()).isFalse();
  }

  @Test
  @Tag("campaign")
  void benchmarkClassPathForAnEarlierReleaseExcludesCurrentClasses() throws IOException {
    List<URL> path = new ArrayList<>();
    for (String part :
        Build.released(ReleaseJars.of(RELEASE)).classPath().split(File.pathSeparator, -1)) {
      path.add(Path.of(part).toUri().toURL());
    }
    try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), null)) {
      assertThat(Collections.list(loader.getResources("dev/quoin/kv/Kv.class")))
          .singleElement()
          .asString()
          .contains(RELEASE);
    }
  }

  /** Timing decides the verdicts, so this checks only that the exit code agrees with them. */
  @Test
  @Tag("campaign")
  void regressionBenchmarkInQuickModeFailsOnAnyDetectedSlowdown() throws IOException {
    int code =
        bench.execute(
            "--released=" + ReleaseJars.of(RELEASE),
            "--quick",
            "--deployments=embedded",
            "--data=" + directory);
    assertThat(bench.out())
        .as("%s", bench.err())
        .contains("tolerance 0 %")
        .doesNotContain("tolerated");
    assertThat(bench.out().lines().map(String::strip))
        .filteredOn(line -> line.startsWith("embedded"))
        .hasSize(Probe.Load.values().length);
    assertThat(code).isEqualTo(bench.out().contains("SLOWER") ? 1 : 0);
  }

  @Test
  @Tag("campaign")
  void regressionBenchmarkComparesReleasedAndCurrentServersOnEveryWorkload() throws Exception {
    Schedule schedule = new Schedule(RegressionCommand.QUICK_FLAGS, 1, 1, 0.01, 0);
    assertThat(
            schedule.run(
                Build.released(ReleaseJars.of(RELEASE)),
                Deployment.Kind.NODE,
                directory,
                fork -> {}))
        .containsOnlyKeys(Probe.Load.values())
        .allSatisfy((load, rates) -> assertThat(rates.ratio()).isPositive().isFinite());
  }

  @Test
  void regressionBenchmarkNamesTheInvalidOptionInItsError() {
    assertThat(bench.execute("--released=" + directory.resolve("none"))).isEqualTo(2);
    assertThat(bench.execute("--released=" + directory, "--forks=0")).isEqualTo(2);
    assertThat(bench.execute("--released=" + directory)).isEqualTo(3);
    assertThat(bench.err()).contains("expected: a directory of jars", "--forks: 0", "has no jars");
  }

  @Test
  void singleOutlierDoesNotChangeWhetherTheBenchmarkReportsASlowdown() {
    assertThat(rates(50, 50, 50, 50, 50, 120).isSlower(0.35)).isTrue();
    assertThat(rates(50, 50, 50, 50, 50, 1).isSlower(0.35)).isTrue();
    assertThat(rates(99, 101, 100, 102, 98, 1).isSlower(0.35)).isFalse();
  }
}
