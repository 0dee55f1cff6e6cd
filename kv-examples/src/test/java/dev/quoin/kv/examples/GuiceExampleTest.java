package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GuiceExampleTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  @Tag("integration")
  void embeddedStoreUsesTheGivenEngine(String engine) throws IOException {
    assertThat(GuiceExample.run("embedded", engine, "netty", directory, ""))
        .isEqualTo("Hello, Alice");
    assertThat(enginesOnDisk()).containsExactly(engine);
  }

  @ParameterizedTest
  @CsvSource({"mmap,netty", "mmap,grpc", "rocks,netty", "rocks,grpc", "lmdb,netty", "lmdb,grpc"})
  @Tag("integration")
  void serverUsesTheGivenEngineAndTransport(String engine, String transport) throws IOException {
    assertRuns("server", engine, transport);
  }

  @Test
  @Tag("integration")
  void membersUseAnEngineAndTransportOtherThanTheDefaults() throws IOException {
    assertRuns("replicated", "rocks", "grpc");
  }

  @ParameterizedTest
  @Tag("campaign")
  @CsvSource({"mmap,netty", "mmap,grpc", "rocks,netty", "lmdb,netty", "lmdb,grpc"})
  void membersUseTheGivenEngineAndTransport(String engine, String transport) throws IOException {
    assertRuns("replicated", engine, transport);
  }

  private void assertRuns(String stack, String engine, String transport) throws IOException {
    String members =
        Stream.of("a", "b", "c")
            .map(name -> "%s=localhost:%s/%s".formatted(name, FreePorts.next(1), FreePorts.next(1)))
            .collect(Collectors.joining(","));

    assertThat(GuiceExample.run(stack, engine, transport, directory, members))
        .isEqualTo("Hello, Alice (%s over %s)", engine, transport);
    assertThat(enginesOnDisk()).containsExactly(engine);
  }

  /** Returns the engines that have left a store anywhere in the directory. */
  private List<String> enginesOnDisk() throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths
          .filter(path -> Files.isDirectory(path) && !path.endsWith("log"))
          .map(path -> EngineDirectory.engineAt(Platform.system().files(), path))
          .filter(marker -> marker != null && !marker.equals("cluster"))
          .distinct()
          .toList();
    }
  }
}
