package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RotatedFileTest {
  @TempDir private Path directory;
  private Path log;

  @BeforeEach
  void name() {
    log = directory.resolve("logs/audit.log");
  }

  private RotatedFile open() throws IOException {
    return RotatedFile.open(log, 8, 3, Platform.system().files());
  }

  private String text(String name) throws IOException {
    return Files.readString(log.resolveSibling(name));
  }

  @Test
  void logRotationKeepsOnlyTheConfiguredNumberOfFiles() throws IOException {
    try (RotatedFile file = open()) {
      for (int i = 1; i <= 7; i++) {
        file.append("no " + i + "\n");
      }
    }
    assertThat(text("audit.log")).isEqualTo("no 7\n");
    assertThat(text("audit.log.1")).isEqualTo("no 6\n");
    assertThat(text("audit.log.2")).isEqualTo("no 5\n");
    assertThat(log.resolveSibling("audit.log.3")).doesNotExist();
  }

  @Test
  void logFileIsReopenedAfterAnExternalMoveOrTruncation() throws IOException {
    try (RotatedFile file = open()) {
      file.append("a\n");
      Files.move(log, log.resolveSibling("old"));
      file.append("b\n");
      assertThat(text("old")).isEqualTo("a\n");
      assertThat(text("audit.log")).isEqualTo("b\n");

      Files.writeString(log, "");
      file.append("c\n");
      assertThat(text("audit.log")).isEqualTo("c\n");
    }
  }

  @Test
  void partialLastLineIsTerminatedBeforeTheNextAppend() throws IOException {
    Files.createDirectories(log.getParent());
    Files.writeString(log, "ha");
    try (RotatedFile file = open()) {
      file.append("b\n");
    }
    assertThat(text("audit.log")).isEqualTo("ha\nb\n");
  }
}
