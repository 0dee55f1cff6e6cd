package dev.quoin.kv.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.bench.run.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher of the distribution with the benchmarks' archive, once that is packaged. */
@Tag("integration")
class ArchiveIT {
  private static final Pattern LIBRARY = Pattern.compile("\\((([\\w.-]+):([\\w.-]+)):(\\S+) - ");
  private static final Pattern ROW = Pattern.compile("(?m)^(\\S+:\\S+) +(\\S.*\\.txt)$");

  @TempDir Path home;

  @Test
  void unpackedArchiveRunsABenchmarkAndHasTheLicensesOfItsLibraries() throws Exception {
    Path kv = Files.createDirectories(home.resolve("bin")).resolve("kv");
    Files.copy(Path.of("../kv-dist/src/main/dist/bin/kv"), kv);
    // The benchmarks use none of the distribution's jars.
    Files.createFile(Files.createDirectories(home.resolve("lib")).resolve("quoin.jar"));
    List<String> command =
        List.of(
            "env",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "sh",
            kv.toString(),
            "bench",
            "engines",
            "--quick",
            "--keys=100",
            "--repeats=1",
            "--heap=64m",
            "--contenders=rocks",
            "--workloads=put",
            "--data=" + home);
    assertThatThrownBy(() -> ChildProcess.output("kv", command))
        .hasMessageContaining("unpack quoin-bench-");

    String archive = System.getProperty("quoin.bench.archive");
    ChildProcess.output(
        "tar", List.of("tar", "-xzf", archive, "-C", home.toString(), "--strip-components=1"));

    assertThat(ChildProcess.output("kv", command)).containsPattern("put, random order +ops/s +\\d");
    assertEveryLibraryHasItsLicense();
  }

  /** The jars are unmodified, so unlike in the main archive they keep their own notices. */
  private void assertEveryLibraryHasItsLicense() throws IOException {
    Path licenses = home.resolve("licenses");
    Set<String> licensed = new HashSet<>();
    for (Path directory : List.of(licenses, licenses.resolve("bench"))) {
      Matcher row = ROW.matcher(Files.readString(directory.resolve("README.txt")));
      while (row.find()) {
        licensed.add(row.group(1));
        assertThat(row.group(2).split(" ", -1))
            .allSatisfy(file -> assertThat(directory.resolve(file)).isNotEmptyFile());
      }
    }
    List<String> prefixes = new ArrayList<>(List.of("kv-"));
    Matcher library = LIBRARY.matcher(Files.readString(licenses.resolve("bench/dependencies.txt")));
    while (library.find()) {
      assertThat(licensed)
          .as("the rows of kv-bench/src/main/licenses/README.txt and of kv-dist's")
          .containsAnyOf(library.group(1), library.group(2) + ":*");
      prefixes.add(library.group(3) + "-" + library.group(4));
    }
    try (Stream<Path> jars = Files.list(home.resolve("lib/bench"))) {
      assertThat(jars.map(jar -> jar.getFileName().toString()))
          .filteredOn(jar -> prefixes.stream().noneMatch(jar::startsWith))
          .as("the jars that dependencies.txt does not list")
          .isEmpty();
    }
  }
}
