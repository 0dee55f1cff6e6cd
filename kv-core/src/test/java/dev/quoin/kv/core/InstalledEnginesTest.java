package dev.quoin.kv.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledEnginesTest {
  @TempDir Path directory;

  private final FileStore files = Platform.system().files();
  private final SortedMap<String, StorageEngineFactory> installed = new TreeMap<>();

  private StorageEngineFactory install(String name) {
    return installed.computeIfAbsent(name, absent -> new ReferenceEngineFactory());
  }

  private StorageEngineFactory choose() {
    return new InstalledEngines(installed).choose(files, directory);
  }

  private void assertRefused(ErrorCode code, String message) {
    assertThatThrownBy(this::choose)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  @Test
  void newStoreGetsTheOnlyEngineOrElseTheDefault() {
    assertRefused(ErrorCode.INVALID_ARGUMENT, "add one, such as dev.quoin:kv-storage-mmap");
    StorageEngineFactory rocks = install("rocks");
    assertThat(choose()).isSameAs(rocks);
    install("lmdb");
    assertRefused(ErrorCode.INVALID_ARGUMENT, "[lmdb, rocks]");
    StorageEngineFactory mmap = install("mmap");
    assertThat(choose()).isSameAs(mmap);
  }

  @Test
  void existingStoreGetsOnlyTheEngineThatWroteIt() throws IOException {
    EngineDirectory.mark(files, directory, "rocks", 1);
    install("mmap");
    assertRefused(ErrorCode.WRONG_ENGINE, "holds the data of rocks");
    StorageEngineFactory rocks = install("rocks");
    assertThat(choose()).isSameAs(rocks);
  }

  @Test
  void directoryOfAClusterNodeIsRefusedWithAdvice() throws IOException {
    EngineDirectory.mark(files, directory, "cluster", 1);
    install("mmap");
    assertRefused(ErrorCode.WRONG_ENGINE, "belongs to a cluster node");
  }
}
