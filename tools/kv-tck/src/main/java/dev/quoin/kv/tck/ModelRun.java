package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies the same random operations to an engine and a model, and compares the results. */
final class ModelRun implements AutoCloseable {
  private static final int TRACE = 25;
  private static final List<String> NAMES = List.of("a", "b", "c", "default");

  /** An open snapshot and the model at that time, without the tables dropped since. */
  private record OpenSnapshot(Snapshot snapshot, ModelContents contents) {}

  /** An open cursor and the entries that it has yet to return. */
  private record OpenCursor(String table, Cursor cursor, Deque<Samples.Pair> rest) {}

  private final EngineUnderTest subject;
  private final EngineEvents events;
  private final Path home;
  private final ModelData data;
  private final SplittableRandom random;
  private final ModelContents model = new ModelContents();
  private final Map<String, Table> handles = new HashMap<>();
  private final Deque<OpenSnapshot> snapshots = new ArrayDeque<>();
  private final Deque<OpenCursor> cursors = new ArrayDeque<>();
  private final Deque<String> trace = new ArrayDeque<>();
  private StorageEngine engine;
  private WriteBatch batch;
  private int checkpoints;

  ModelRun(EngineUnderTest subject, EngineEvents events, Path home, SplittableRandom random) {
    this.subject = subject;
    this.events = events;
    this.home = home;
    this.random = random;
    this.data = new ModelData(random);
    this.engine = subject.open(home, events);
    this.batch = engine.newBatch();
  }

  /** Runs random steps. With {@code usesFiles}, they include reopens and checkpoints. */
  void steps(int count, boolean usesFiles) {
    try {
      for (int i = 0; i < count; i++) {
        step(usesFiles);
      }
      if (usesFiles) {
        reopen();
      }
      compareAll(engine, model);
      engine.verify();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e + "\nlast steps:\n  " + String.join("\n  ", trace), e);
    }
  }

  private void step(boolean usesFiles) {
    int dice = random.nextInt(1000);
    if (dice < 340) {
      put();
    } else if (dice < 420) {
      delete();
    } else if (dice < 540) {
      writeBatch();
    } else if (dice < 700) {
      get(engine, model);
    } else if (dice < 800) {
      scan(engine, model);
    } else if (dice < 860) {
      readSnapshot();
    } else if (dice < 940) {
      advanceCursor();
    } else if (dice < 965) {
      takeSnapshot();
    } else if (dice < 975) {
      drop();
    } else if (dice < 983) {
      note("sync");
      engine.sync();
    } else if (dice < 991) {
      note("compact");
      engine.compact();
    } else if (!usesFiles) {
      compareAll(engine, model);
    } else if (dice < 995) {
      reopen();
    } else if (dice < 998) {
      compareAll(engine, model);
    } else {
      checkpoint();
    }
  }

  private void note(String what) {
    trace.addLast(what);
    if (trace.size() > TRACE) {
      trace.removeFirst();
    }
  }

  private String anyName() {
    return NAMES.get(random.nextInt(NAMES.size()));
  }

  private Table handle(String name) {
    model.make(name);
    return handles.computeIfAbsent(name, engine::table);
  }

  private Durability anyDurability() {
    int dice = random.nextInt(20);
    return dice == 0 ? Durability.SYNC : dice < 8 ? Durability.NONE : Durability.BUFFERED;
  }

  private void put() {
    String name = anyName();
    Bytes key = data.key();
    Bytes value = data.value();
    Durability durability = anyDurability();
    note("put %s %s (%s bytes) %s".formatted(name, key, value.length(), durability));
    Table table = handle(name);
    if (random.nextBoolean()) {
      engine.put(table, key, value, durability);
    } else {
      int cut = random.nextInt(value.length() + 1);
      engine.put(table, key, value.slice(0, cut), value.slice(cut, value.length()), durability);
    }
    model.put(name, key, value);
  }

  private void delete() {
    String name = anyName();
    Bytes key = data.key();
    note("delete %s %s".formatted(name, key));
    engine.delete(handle(name), key, anyDurability());
    model.delete(name, key);
  }

  private void writeBatch() {
    batch.clear();
    int count = random.nextInt(25);
    note("batch of " + count);
    List<Runnable> changes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = anyName();
      Bytes key = data.key();
      if (random.nextInt(3) == 0) {
        batch.delete(handle(name), key);
        changes.add(() -> model.delete(name, key));
      } else {
        Bytes value = data.value();
        batch.put(handle(name), key, value);
        changes.add(() -> model.put(name, key, value));
      }
    }
    engine.write(batch, anyDurability());
    changes.forEach(Runnable::run);
  }

  private void get(StorageReader reader, ModelContents expected) {
    String name = expected.anyName(random);
    if (name != null) {
      Bytes key = data.key();
      assertThat(reader.get(handle(name), key))
          .as("get %s %s", name, key)
          .isEqualTo(expected.table(name).get(key));
    }
  }

  private void scan(StorageReader reader, ModelContents expected) {
    String name = expected.anyName(random);
    if (name != null) {
      ScanRange range = anyRange();
      assertThat(Samples.pairs(reader, handle(name), range))
          .as("scan %s %s", name, range)
          .isEqualTo(expected.scan(name, range));
    }
  }

  private ScanRange anyRange() {
    Bytes from = random.nextInt(3) == 0 ? null : data.key();
    Bytes to = random.nextInt(3) == 0 ? null : data.key();
    return new ScanRange(new KeyRange(from, to), random.nextBoolean(), random.nextInt(5) == 0);
  }

  private void takeSnapshot() {
    note("snapshot");
    snapshots.addLast(new OpenSnapshot(engine.snapshot(), model.copy()));
    if (snapshots.size() > 3) {
      snapshots.removeFirst().snapshot().close();
    }
  }

  private void readSnapshot() {
    OpenSnapshot view = snapshots.peekFirst();
    if (view != null) {
      get(view.snapshot(), view.contents());
      scan(view.snapshot(), view.contents());
    }
  }

  private void advanceCursor() {
    if (cursors.size() < 3) {
      String name = model.anyName(random);
      if (name != null) {
        ScanRange range = anyRange();
        note("cursor %s %s".formatted(name, range));
        Cursor cursor = engine.scan(handle(name), range);
        cursors.addLast(new OpenCursor(name, cursor, new ArrayDeque<>(model.scan(name, range))));
      }
      return;
    }
    OpenCursor scanning = cursors.removeFirst();
    for (int i = random.nextInt(20); i >= 0; i--) {
      Samples.Pair expected = scanning.rest().pollFirst();
      assertThat(scanning.cursor().next())
          .as("next() of a cursor on table %s", scanning.table())
          .isEqualTo(expected != null);
      if (expected == null) {
        scanning.cursor().close();
        return;
      }
      assertThat(new Samples.Pair(scanning.cursor().key(), scanning.cursor().value()))
          .isEqualTo(expected);
    }
    cursors.addLast(scanning);
  }

  private void drop() {
    String name = model.anyName(random);
    if (name == null) {
      return;
    }
    note("drop " + name);
    Table dropped = handle(name);
    engine.dropTable(dropped);
    handles.remove(name);
    model.drop(name);
    snapshots.forEach(view -> view.contents().drop(name));
    cursors.removeIf(scanning -> closeIfOnTable(scanning, name));
    Refusals.assertRefused(ErrorCode.NOT_FOUND, () -> engine.get(dropped, data.key()));
  }

  private static boolean closeIfOnTable(OpenCursor scanning, String name) {
    boolean gone = scanning.table().equals(name);
    if (gone) {
      scanning.cursor().close();
    }
    return gone;
  }

  private void reopen() {
    note("reopen");
    engine.sync();
    closeResources();
    engine.close();
    engine = subject.open(home, events);
    batch = engine.newBatch();
    handles.clear();
  }

  private void checkpoint() {
    note("checkpoint");
    Path target = home.resolveSibling(home.getFileName() + "-checkpoint-" + checkpoints++);
    engine.checkpoint(target);
    try (StorageEngine copy = subject.open(target, events)) {
      compareAll(copy, model);
    }
  }

  private static void compareAll(StorageEngine engine, ModelContents expected) {
    assertThat(engine.tableNames()).containsExactlyElementsOf(expected.names());
    for (String name : expected.names()) {
      assertThat(Samples.pairs(engine, engine.table(name)))
          .as("entries of table %s", name)
          .isEqualTo(expected.scan(name, ScanRange.all()));
    }
  }

  private void closeResources() {
    cursors.forEach(scanning -> scanning.cursor().close());
    cursors.clear();
    snapshots.forEach(view -> view.snapshot().close());
    snapshots.clear();
    batch.close();
  }

  @Override
  public void close() {
    closeResources();
    engine.close();
  }

  /** Generates random values, and random keys from a small key space of edge-case bytes. */
  private static final class ModelData {
    private static final int[] ALPHABET = {0x00, 0x01, 'a', 'b', 0x7F, 0x80, 0xFE, 0xFF};

    private final SplittableRandom random;

    ModelData(SplittableRandom random) {
      this.random = random;
    }

    Bytes key() {
      byte[] key = new byte[1 + random.nextInt(3)];
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) ALPHABET[random.nextInt(ALPHABET.length)];
      }
      Bytes made = UnsafeBytes.wrap(key);
      int dice = random.nextInt(20);
      if (dice == 0) {
        byte[] longer = new byte[EngineLimits.GUARANTEED_KEY_BYTES];
        made.copyTo(longer, random.nextInt(4));
        return UnsafeBytes.wrap(longer);
      }
      return dice < 10 ? made : Samples.view(made);
    }

    Bytes value() {
      int dice = random.nextInt(1000);
      if (dice < 50) {
        return Bytes.EMPTY;
      }
      int size = dice < 950 ? random.nextInt(100) : dice < 997 ? random.nextInt(9000) : 150_000;
      byte[] value = new byte[size];
      random.nextBytes(value);
      Bytes made = UnsafeBytes.wrap(value);
      return random.nextBoolean() ? made : Samples.view(made);
    }
  }

  /** The expected contents of an engine, as sorted maps. */
  private static final class ModelContents {
    private final NavigableMap<String, NavigableMap<Bytes, Bytes>> tables = new TreeMap<>();

    ModelContents copy() {
      ModelContents copy = new ModelContents();
      tables.forEach((name, entries) -> copy.tables.put(name, new TreeMap<>(entries)));
      return copy;
    }

    Set<String> names() {
      return tables.keySet();
    }

    @Nullable String anyName(SplittableRandom random) {
      return tables.isEmpty()
          ? null
          : List.copyOf(tables.keySet()).get(random.nextInt(tables.size()));
    }

    void make(String name) {
      tables.computeIfAbsent(name, made -> new TreeMap<>());
    }

    void drop(String name) {
      tables.remove(name);
    }

    NavigableMap<Bytes, Bytes> table(String name) {
      NavigableMap<Bytes, Bytes> entries = tables.get(name);
      if (entries == null) {
        throw new IllegalArgumentException(
            "table: " + name + " (expected: one of " + names() + ")");
      }
      return entries;
    }

    void put(String name, Bytes key, Bytes value) {
      table(name).put(key, value);
    }

    void delete(String name, Bytes key) {
      table(name).remove(key);
    }

    /** Scans by filtering every entry, which is slow but obviously correct. */
    List<Samples.Pair> scan(String name, ScanRange range) {
      NavigableMap<Bytes, Bytes> entries = table(name);
      List<Samples.Pair> pairs = new ArrayList<>();
      (range.reverse() ? entries.descendingMap() : entries)
          .forEach((key, value) -> {
            if (range.keys().contains(key)) {
              pairs.add(new Samples.Pair(key, range.keysOnly() ? Bytes.EMPTY : value));
            }
          });
      return pairs;
    }
  }
}
