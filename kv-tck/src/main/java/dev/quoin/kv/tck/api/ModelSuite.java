package dev.quoin.kv.tck.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares a store with a sorted map under random operations. */
abstract class ModelSuite extends KvSuite {
  private static final int STEPS = 2_000;

  private final TreeMap<Bytes, Entry> model = new TreeMap<>();
  private SplittableRandom random = new SplittableRandom();
  private Version last = new Version(0, 0);

  ModelSuite(KvTck subject) {
    super(subject);
  }

  @Test
  void randomKeyspaceOperationsMatchASortedMapModel() {
    random = new SplittableRandom(Seeds.next("model"));
    for (int i = 0; i < STEPS; i++) {
      step();
      if (i % 500 == 499) {
        kv = subject.reopened(kv);
        users = kv.keyspace("users");
      }
    }
  }

  private Bytes key() {
    return Bytes.copyOf(new byte[] {(byte) random.nextInt(), (byte) random.nextInt(0, 3)});
  }

  private Bytes value() {
    byte[] value = new byte[random.nextInt(50)];
    random.nextBytes(value);
    return Bytes.copyOf(value);
  }

  private KeyRange range() {
    return switch (random.nextInt(4)) {
      case 0 -> KeyRange.atLeast(key());
      case 1 -> KeyRange.lessThan(key());
      case 2 -> KeyRange.prefix(key().slice(0, 1));
      default -> KeyRange.of(key(), key());
    };
  }

  private NavigableMap<Bytes, Entry> within(KeyRange range) {
    NavigableMap<Bytes, Entry> part = new TreeMap<>(model);
    part.keySet().removeIf(key -> !range.contains(key));
    return part;
  }

  private void recordWrite(Version version, Bytes key, Bytes value) {
    assertThat(version).isGreaterThanOrEqualTo(last);
    last = version;
    model.put(key, new Entry(key, value, version));
  }

  private void step() {
    Bytes key = key();
    Bytes value = value();
    switch (random.nextInt(12)) {
      case 0 -> {
        Optional<Version> written = users.putIfAbsent(key, value);
        assertThat(written.isPresent()).isEqualTo(!model.containsKey(key));
        written.ifPresent(version -> recordWrite(version, key, value));
      }
      case 1 -> {
        Entry current = model.get(key);
        Version expected = current != null ? current.version() : last;
        Optional<Version> written = users.compareAndSet(key, expected, value);
        assertThat(written.isPresent()).isEqualTo(current != null);
        written.ifPresent(version -> recordWrite(version, key, value));
      }
      case 2 -> assertThat(users.delete(key)).isEqualTo(model.remove(key) != null);
      case 3 -> {
        if (random.nextInt(10) == 0) {
          KeyRange range = range();
          NavigableMap<Bytes, Entry> deleted = within(range);
          assertThat(users.deleteRange(range)).isEqualTo(deleted.size());
          model.keySet().removeAll(deleted.keySet());
        }
      }
      case 4 -> batch();
      case 5 -> scan();
      case 6 -> {
        KeyRange range = range();
        assertThat(users.count(range)).isEqualTo(within(range).size());
      }
      case 7 -> {
        Map<Bytes, Entry> expected = new TreeMap<>();
        List<Bytes> keys = List.of(key, key(), key());
        for (Bytes requested : keys) {
          if (model.containsKey(requested)) {
            expected.put(requested, model.get(requested));
          }
        }
        assertThat(users.getAll(keys)).isEqualTo(expected);
      }
      case 8 -> assertThat(users.get(key)).isEqualTo(Optional.ofNullable(model.get(key)));
      default -> recordWrite(users.put(key, value), key, value);
    }
  }

  private void batch() {
    Batch.Builder batch = Batch.builder();
    for (int n = random.nextInt(8); n >= 0; n--) {
      if (random.nextInt(3) == 0) {
        batch.delete(key());
      } else {
        batch.put(key(), value());
      }
    }
    Batch built = batch.build();
    Version version = users.batch(built);
    for (Batch.Write write : built.writes()) {
      if (write instanceof Batch.Put put) {
        recordWrite(version, put.key(), put.value());
      } else {
        model.remove(write.key());
      }
    }
  }

  private void scan() {
    KeyRange range = range();
    boolean reverse = random.nextBoolean();
    long limit = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(100);
    Scan scan = Scan.range(range).limit(limit).pageBytes(1 + random.nextInt(500));
    NavigableMap<Bytes, Entry> part = within(range);
    List<Entry> expected =
        (reverse ? part.descendingMap() : part).values().stream().limit(limit).toList();
    List<Entry> found = new ArrayList<>();
    new ScanIterator(users, reverse ? scan.reversed() : scan).forEachRemaining(found::add);
    assertThat(found).isEqualTo(expected);
  }
}
