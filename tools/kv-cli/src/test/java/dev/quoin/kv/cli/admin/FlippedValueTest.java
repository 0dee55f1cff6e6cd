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
 * Flips one bit of a value on disk. Every engine must fail the read instead of returning the value.
 * Set {@code -Dquoin.tck.rounds=1000} for a long run.
 */
class FlippedValueTest {
  private static final int ENTRIES = 300;
  private static final int VALUE_BYTES = 400;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void getReportsCorruptionWhenOneBitOfTheStoredValueIsFlipped(String engine) throws IOException {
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
      Map<Path, byte[]> originals = flipBit(entry, bit);
      assertThat(readFailsAsDamaged(engine, entry))
          .as("entry %d, bit %d of its value flipped in %s", entry, bit, originals.keySet())
          .isTrue();
      for (Map.Entry<Path, byte[]> file : originals.entrySet()) {
        Files.write(file.getKey(), file.getValue());
      }
    }
    assertThat(readFailsAsDamaged(engine, 0)).as("after the files are restored").isFalse();
  }

  /** Returns whether the read fails as damaged. A read that succeeds must be correct. */
  private boolean readFailsAsDamaged(String engine, int entry) {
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

  /** Returns a value that starts with a unique marker. */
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

  /** Flips a bit in every copy of a value, and returns the original content of those files. */
  private Map<Path, byte[]> flipBit(int entry, int bit) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    String name = new String(name(entry), StandardCharsets.US_ASCII);
    Map<Path, byte[]> originals = new HashMap<>();
    for (Path file : files) {
      byte[] content = Files.readAllBytes(file);
      String text = new String(content, StandardCharsets.ISO_8859_1);
      byte[] damaged = content.clone();
      for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
        damaged[at + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        originals.put(file, content);
      }
      if (originals.containsKey(file)) {
        Files.write(file, damaged);
      }
    }
    return originals;
  }
}
