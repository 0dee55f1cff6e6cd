package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class RotatedFileTest {
  @TempDir private Path directory;
  private Path log;
  private final Set<Path> held = new HashSet<>();

  @BeforeEach
  void name() {
    log = directory.resolve("logs/audit.log");
  }

  private RotatedFile open() throws IOException {
    FileStore files =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (held.contains(from)) {
              throw new AccessDeniedException(from.toString());
            }
            super.rename(from, to);
          }
        };
    return RotatedFile.open(log, 8, 3, files);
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

  @Test
  void aLiveFileThatCannotBeRenamedGrowsAndNoOldFileIsLost() throws IOException {
    try (RotatedFile file = open()) {
      append(file, 1, 3);
      held.add(log);
      append(file, 4, 6);
      assertThat(text("audit.log.1")).isEqualTo("no 2\n");
      assertThat(text("audit.log.2")).isEqualTo("no 1\n");

      held.clear();
      append(file, 7, 7);
    }
    assertThat(text("audit.log")).isEqualTo("no 7\n");
    assertThat(text("audit.log.1")).isEqualTo("no 3\nno 4\nno 5\nno 6\n");
    assertThat(text("audit.log.2")).isEqualTo("no 2\n");
  }

  @Test
  void anOldFileThatCannotBeRenamedDelaysRotationWithoutLosingLines() throws IOException {
    try (RotatedFile file = open()) {
      append(file, 1, 3);
      held.add(log.resolveSibling("audit.log.1"));
      append(file, 4, 6);
      assertThat(text("audit.log.1")).isEqualTo("no 2\n");

      held.clear();
      append(file, 7, 7);
    }
    assertThat(text("audit.log.1")).isEqualTo("no 4\nno 5\nno 6\n");
    assertThat(text("audit.log.2")).isEqualTo("no 3\n");
    assertThat(log.resolveSibling("audit.log.0")).doesNotExist();
  }

  private static void append(RotatedFile file, int first, int last) {
    for (int i = first; i <= last; i++) {
      assertThat(file.append("no " + i + "\n")).isTrue();
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void rotationKeepsTheMode(@TempDir Path logs) throws IOException {
    Path log = logs.resolve("shared.log");
    var mode = PosixFilePermissions.fromString("rw-r-----");
    try (RotatedFile rotated = RotatedFile.open(log, 4, 2, Platform.system().files())) {
      Files.setPosixFilePermissions(log, mode);
      rotated.append("one\n");
      rotated.append("two\n");
    }
    assertThat(log).hasContent("two");
    assertThat(Files.getPosixFilePermissions(log)).isEqualTo(mode);
  }
}
