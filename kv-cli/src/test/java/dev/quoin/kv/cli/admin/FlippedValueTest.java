package dev.quoin.kv.cli.admin;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A bit of a value turns over on the disk: whatever the engine, the value is refused and never
 * handed out. {@code -Dquoin.tck.rounds=1000} makes a campaign of it.
 */
class FlippedValueTest {
  private static final int ENTRIES = 300;
  private static final int VALUE_BYTES = 400;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void noDamagedValueIsHandedOut(String engine) throws IOException {
    SplittableRandom random = new SplittableRandom(Seeds.next("flipped values of " + engine));
    try (Kv kv = open(engine)) {
      for (int i = 0; i < ENTRIES; i++) {
        kv.keyspace("k").put(utf8("key-" + i), value(i));
      }
    }
    int rounds = Seeds.rounds(20);
    for (int round = 0; round < rounds; round++) {
      int entry = random.nextInt(ENTRIES);
      int bit = random.nextInt(VALUE_BYTES * Byte.SIZE);
      Map<Path, byte[]> whole = turnOver(entry, bit);
      assertThat(isRefused(engine, entry))
          .as("entry %d, bit %d of its value turned over in %s", entry, bit, whole.keySet())
          .isTrue();
      for (Map.Entry<Path, byte[]> file : whole.entrySet()) {
        Files.write(file.getKey(), file.getValue());
      }
    }
    assertThat(isRefused(engine, 0)).as("what is whole again").isFalse();
  }

  /** Returns whether a value is refused; one that is handed out is the right one. */
  private boolean isRefused(String engine, int entry) {
    try (Kv kv = open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      Bytes found = keyspace.get(utf8("key-" + entry)).map(Entry::value).orElse(null);
      assertThat(found).isEqualTo(value(entry));
      return false;
    } catch (KvException e) {
      assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.DAMAGED);
      return true;
    }
  }

  private Kv open(String engine) {
    StorageEngineFactory factory =
        ServiceLoader.load(StorageEngineFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.name().equals(engine))
            .findFirst()
            .orElseThrow();
    return EmbeddedKv.open(
        factory.open(directory, Platform.system(), StorageListener.NONE, Map.of()));
  }

  /** Returns a value that begins with a name found nowhere else. */
  private static Bytes value(int entry) {
    byte[] value = new byte[VALUE_BYTES];
    new java.util.Random(entry).nextBytes(value);
    byte[] name = name(entry);
    System.arraycopy(name, 0, value, 0, name.length);
    return UnsafeBytes.wrap(value);
  }

  private static byte[] name(int entry) {
    return "<value %08d>".formatted(entry).getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Damages a value wherever it lies, old copies included, and returns those files as they were.
   */
  private Map<Path, byte[]> turnOver(int entry, int bit) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    String name = new String(name(entry), StandardCharsets.US_ASCII);
    Map<Path, byte[]> whole = new HashMap<>();
    for (Path file : files) {
      byte[] content = Files.readAllBytes(file);
      String text = new String(content, StandardCharsets.ISO_8859_1);
      byte[] damaged = content.clone();
      for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
        damaged[at + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        whole.put(file, content);
      }
      if (whole.containsKey(file)) {
        Files.write(file, damaged);
      }
    }
    return whole;
  }
}
