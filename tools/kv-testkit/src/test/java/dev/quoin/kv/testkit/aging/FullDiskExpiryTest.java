package dev.quoin.kv.testkit.aging;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Setting expiries is a way to make room in a store that has filled its disk. */
@Tag("integration")
class FullDiskExpiryTest {
  @TempDir Path directory;
  private final VirtualTime time = new VirtualTime(1);
  private final Random random = new Random(1);
  private volatile long diskBytes = 16 << 20;

  static Stream<Arguments> engines() {
    return Stream.of(
        // Small segments, because the simulated disk counts a sparse file in full.
        Arguments.of(new MmapEngineFactory(), Map.of("segment-bytes", "131072")),
        Arguments.of(new RocksEngineFactory(), Map.of()),
        Arguments.of(new LmdbEngineFactory(), Map.of()));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void expiringEntriesOnAFullDiskMakesRoomForNewOnes(
      StorageEngineFactory factory, Map<String, String> settings) {
    try (Kv kv = open(factory, settings)) {
      Keyspace keyspace = kv.keyspace("k");
      int entries = fill(keyspace, "old-");
      for (int i = 0; i < entries / 2; i++) {
        assertThat(keyspace.expire(utf8("old-" + i), Expiry.after(Duration.ofSeconds(1)))).isTrue();
      }
      time.advance(Duration.ofSeconds(10));
      assertThat(fill(keyspace, "new-")).isGreaterThan(entries / 4);
    }
  }

  @ParameterizedTest
  @MethodSource("engines")
  void expireLeavesTheLastOfTheHeadroomToDeletes(
      StorageEngineFactory factory, Map<String, String> settings) throws IOException {
    try (Kv kv = open(factory, settings)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("first"), noise());
      keyspace.expire(utf8("first"), Expiry.after(Duration.ofDays(1)));
      fill(keyspace, "old-");
      diskBytes = usedBytes() + (300 << 10);
      assertFails(
          ErrorCode.NO_SPACE,
          () -> keyspace.expire(utf8("old-0"), Expiry.after(Duration.ofSeconds(1))));
      assertThat(keyspace.delete(utf8("old-0"))).isTrue();
    }
  }

  private Kv open(StorageEngineFactory factory, Map<String, String> settings) {
    FileStore files =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) throws IOException {
            return diskBytes - usedBytes();
          }
        };
    Platform platform = time.platform().withFiles(files);
    return EmbeddedKv.open(
        factory.open(directory, platform, StorageListener.NONE, settings),
        EmbeddedOptions.defaults().platform(platform));
  }

  private long usedBytes() throws IOException {
    return Platform.system().files().list(directory).stream()
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  /** Writes until background work frees no more space, and returns the number of entries. */
  private int fill(Keyspace keyspace, String prefix) {
    int entries = 0;
    for (int rejections = 0; rejections < 3; ) {
      try {
        keyspace.put(utf8(prefix + entries), noise());
        entries++;
        rejections = 0;
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
        rejections++;
        time.advance(Duration.ofSeconds(2));
      }
    }
    return entries;
  }

  private Bytes noise() {
    byte[] value = new byte[30_000];
    random.nextBytes(value);
    return Bytes.copyOf(value);
  }
}
