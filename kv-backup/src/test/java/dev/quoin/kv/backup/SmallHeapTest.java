package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a store to its memory limit in a JVM with a heap of 32 MiB, and recovers it there. */
@Tag("integration")
class SmallHeapTest {
  @TempDir Path directory;

  @Test
  void backupOfAFullStoreIsRestoredWithTheHeapThatWroteIt() throws Exception {
    run("restore");
  }

  @Test
  void fullStoreIsSalvagedWithTheHeapThatWroteIt() throws Exception {
    run("salvage");
  }

  private void run(String scenario) throws Exception {
    new TestJvm(List.of("-Xmx32m", "-XX:+UseSerialGC"), SmallHeapTest.class, scenario, directory)
        .run(0);
  }

  public static void main(String[] arguments) throws IOException {
    Path home = Path.of(arguments[1]);
    switch (arguments[0]) {
      case "restore" -> restore(home);
      case "salvage" -> salvage(home);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static void restore(Path home) {
    int keys;
    try (Kv kv = open(home.resolve("store"))) {
      keys = fill(kv);
      Backup.of(kv).to(home.resolve("backups"));
    }
    try (Backups backups = Backups.open(home.resolve("backups"));
        MmapEngine engine = MmapEngine.open(MmapOptions.at(home.resolve("restored")))) {
      backups.latest().into(engine);
    }
    assertHolds(home.resolve("restored"), keys);
  }

  private static void salvage(Path home) throws IOException {
    Path store = home.resolve("store");
    int keys;
    try (Kv kv = open(store)) {
      keys = fill(kv);
    }
    Salvage salvage = Salvage.of(new MmapEngineFactory(), store);
    salvage.to(home.resolve("from-index"), VerifyListener.NONE);
    assertHolds(home.resolve("from-index"), keys);

    Files.delete(store.resolve("INDEX")); // as after a crash
    salvage.to(home.resolve("from-log"), VerifyListener.NONE);
    assertHolds(home.resolve("from-log"), keys);
  }

  private static Kv open(Path store) {
    // Filling the heap takes hundreds of thousands of single writes.
    return EmbeddedKv.open(
        MmapEngine.open(MmapOptions.at(store)),
        EmbeddedOptions.defaults().durability(Durability.BUFFERED));
  }

  /** Returns the number of keys that fit. */
  private static int fill(Kv kv) {
    Keyspace users = kv.keyspace("users");
    for (int i = 0; ; i++) {
      try {
        users.put(key(i), Bytes.EMPTY);
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
        assertThat(i).isGreaterThan(200_000);
        return i;
      }
    }
  }

  private static void assertHolds(Path store, int keys) {
    try (Kv kv = open(store)) {
      Keyspace users = kv.keyspace("users");
      for (int i = 0; i < keys; i++) {
        assertThat(users.get(key(i))).isPresent();
      }
    }
  }

  private static Bytes key(int i) {
    return utf8("user-" + (10_000_000 + i));
  }
}
