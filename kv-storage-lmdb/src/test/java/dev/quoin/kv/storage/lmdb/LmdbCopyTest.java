package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens copies of a store that were made file by file, without a checkpoint. */
class LmdbCopyTest {
  @TempDir Path dir;

  @Test
  void openRejectsACopyOfAnOpenStoreButAcceptsACopyOfAClosedOne() throws IOException {
    Path original = dir.resolve("original");
    try (LmdbEngine engine = open(original)) {
      engine.put(engine.table("t"), utf8("k"), utf8("v"), Durability.SYNC);
      Path copy = copy(original, "made-open");
      assertFails(ErrorCode.DAMAGED, () -> open(copy).close(), "delete " + openMarker(copy));

      // No write ran during the copy, so the operator may delete the marker.
      Files.delete(openMarker(copy));
      assertIntact(copy);
    }
    assertIntact(copy(original, "made-closed"));
  }

  private static LmdbEngine open(Path directory) {
    return LmdbEngine.open(LmdbOptions.at(directory));
  }

  private static void assertIntact(Path directory) {
    try (LmdbEngine engine = open(directory)) {
      assertThat(engine.get(engine.table("t"), utf8("k"))).isEqualTo(utf8("v"));
    }
  }

  private static Path openMarker(Path directory) throws IOException {
    return files(directory).stream()
        .filter(file -> file.getFileName().toString().startsWith("quoin.open-"))
        .findFirst()
        .orElseThrow();
  }

  private Path copy(Path original, String name) throws IOException {
    Path copy = Files.createDirectory(dir.resolve(name));
    for (Path file : files(original)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> found = Files.list(directory)) {
      return found.toList();
    }
  }
}
