package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Stage;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LmdbOptionsTest {
  @TempDir Path directory;

  @Test
  void creatingMoreThanMaxTablesFails() {
    LmdbOptions options = LmdbOptions.builder(directory).maxTables(2).readAhead(false).build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Table first = engine.table("a");
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 4; i++) {
                  engine.put(engine.table("t" + i), key(1), key(1), Durability.BUFFERED);
                }
              })
          .isInstanceOf(KvException.class)
          .hasMessageContaining("maxTables");
      engine.put(first, key(1), key(2), Durability.BUFFERED);
      assertThat(engine.get(first, key(1))).isEqualTo(key(2));
    }
  }

  @Test
  void checkpointFailsWhenTheParentPathIsAFile() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    try (LmdbEngine engine = LmdbEngine.open(LmdbOptions.at(directory.resolve("store")))) {
      assertFails(ErrorCode.IO_ERROR, () -> engine.checkpoint(file.resolve("copy")));
    }
  }

  @Test
  void guiceModuleOpensASingletonEngineLazily() {
    Injector injector =
        Guice.createInjector(
            Stage.PRODUCTION, new LmdbStorageModule(LmdbOptions.at(directory.resolve("store"))));
    assertThat(directory.resolve("store")).doesNotExist();
    try (StorageEngine engine = injector.getInstance(StorageEngine.class)) {
      assertThat(injector.getInstance(StorageEngine.class)).isSameAs(engine);
    }
  }

  @Test
  void replicaHoldsATableForEveryKeyspaceOfAClusterWhateverItsSetting() {
    LmdbOptions options = LmdbOptions.builder(directory).maxTables(2).build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      engine.markAsReplica();
      for (int i = 0; i < 1_030; i++) {
        engine.table("t" + i);
      }
    }
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      assertThat(engine.tableNames()).hasSize(1_030);
    }
  }
}
