package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How much a get reads if a file's index or filter is large for the cache. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class RocksBytesReadTest {
  private static final int KEYS = 4_000;
  private static final int GETS = 100;

  @TempDir Path dir;

  @Test
  void getDoesNotReadTheWholeIndexOfKeysWithALongCommonPrefix() throws IOException {
    try (RocksResources resources = new RocksResources(1 << 20, 1 << 20);
        RocksEngine engine =
            RocksEngine.open(
                RocksOptions.builder(dir)
                    .resources(resources)
                    .compression(RocksOptions.Compression.NONE)
                    .build())) {
      Table table = engine.table("t");
      for (int i = 0; i < KEYS; i++) {
        engine.put(table, key(i), utf8("v"), Durability.BUFFERED);
      }
      engine.compact();

      long before = bytesRead();
      for (int i = 0; i < GETS; i++) {
        assertThat(engine.get(table, key(i * KEYS / GETS))).isEqualTo(utf8("v"));
      }

      assertThat((bytesRead() - before) / GETS).isLessThan(1 << 20);
    }
  }

  @Test
  void reducedCacheKeepsTheFilterOfAFileThatWasWrittenWithMoreMemory() throws IOException {
    assertThat(bytesPerGet(256 << 20, 16 << 20)).isLessThan(10_000);
  }

  @Test
  void getReadsOnlyAPartOfAFilterThatExceedsAReducedCache() throws IOException {
    assertThat(bytesPerGet(16 << 20, 1 << 20)).isLessThan(1 << 20);
  }

  /** Writes a filter of 2.5 MB with one share of memory, and repeats a few gets with another. */
  private long bytesPerGet(long writingShare, long readingShare) throws IOException {
    RocksOptions.Builder options = RocksOptions.builder(dir).bloomBitsPerKey(64);
    try (RocksResources resources = RocksResources.byDefault(writingShare);
        RocksEngine engine = RocksEngine.open(options.resources(resources).build())) {
      Table table = engine.table("t");
      for (int i = 0; i < 320_000; i++) {
        engine.put(table, utf8("k" + i), utf8("v"), Durability.NONE);
      }
      engine.compact();
    }
    try (RocksResources resources = RocksResources.byDefault(readingShare);
        RocksEngine engine = RocksEngine.open(options.resources(resources).build())) {
      Table table = engine.table("t");
      long before = 0;
      for (int round = 0; round < 2; round++) {
        before = bytesRead();
        for (int i = 0; i < GETS; i++) {
          assertThat(engine.get(table, utf8("k" + i * 3_000))).isEqualTo(utf8("v"));
        }
      }
      return (bytesRead() - before) / GETS;
    }
  }

  private static Bytes key(int number) {
    return utf8("x".repeat(4_090) + (100_000 + number));
  }

  private static long bytesRead() throws IOException {
    String first = Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst();
    return Long.parseLong(first.replace("rchar: ", ""));
  }
}
