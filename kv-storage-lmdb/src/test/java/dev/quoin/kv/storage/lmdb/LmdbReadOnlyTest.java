package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LmdbReadOnlyTest {
  @TempDir Path dir;

  @Test
  void readOnlyEngineServesReadsRejectsWritesAndChangesNoFile() throws IOException {
    try (LmdbEngine engine = LmdbEngine.open(LmdbOptions.at(dir))) {
      engine.put(engine.table("t"), utf8("k"), utf8("v"), Durability.BUFFERED);
    }
    Files.delete(dir.resolve("lock.mdb"));
    Map<Path, Bytes> before = contents();
    try (LmdbEngine engine = LmdbEngine.open(LmdbOptions.builder(dir).readOnly(true).build())) {
      Table table = engine.table("t");
      engine.verify();
      assertThat(engine.get(table, utf8("k"))).isEqualTo(utf8("v"));
      assertThat(EngineFixture.count(engine, table)).isOne();
      for (Runnable write :
          List.<Runnable>of(
              () -> engine.delete(table, utf8("k"), Durability.BUFFERED),
              () -> engine.table("new"),
              () -> engine.dropTable(table),
              engine::compact)) {
        assertFails(ErrorCode.UNSUPPORTED, write::run);
      }
      assertThat(contents()).isEqualTo(before);
    }
    assertThat(contents()).isEqualTo(before);
  }

  private Map<Path, Bytes> contents() throws IOException {
    Map<Path, Bytes> contents = new TreeMap<>();
    for (Path file : Platform.system().files().list(dir)) {
      contents.put(file, Bytes.copyOf(Files.readAllBytes(file)));
    }
    return contents;
  }
}
