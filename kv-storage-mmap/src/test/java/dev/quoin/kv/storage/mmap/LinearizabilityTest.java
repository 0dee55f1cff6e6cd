package dev.quoin.kv.storage.mmap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link ConcurrentCalls} in a child JVM. Lincheck instruments every loaded class, which would
 * take a minute in the JVM that ran the other tests.
 */
@Tag("campaign")
class LinearizabilityTest {
  @TempDir Path dir;

  @Test
  void concurrentEngineOperationsAreLinearizable() throws Exception {
    File output = dir.resolve("output").toFile();
    Process child =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx512m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    ConcurrentCalls.class.getName()))
            .redirectErrorStream(true)
            .redirectOutput(output)
            .start();
    boolean ended = child.waitFor(3, TimeUnit.MINUTES);
    child.destroyForcibly();
    assertThat(ended).as("the child ended").isTrue();
    assertThat(child.exitValue()).as(() -> read(output)).isZero();
  }

  private static String read(File output) {
    try {
      return Files.readString(output.toPath());
    } catch (IOException e) {
      return e.toString();
    }
  }
}
