package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base class of the suites of {@link StorageEngineTck}. Each test gets a new engine with one
 * table, and fails if an engine reports damage or a failure to its listener.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class StorageSuite {
  /** The tag of the tests that an engine can pass only if it keeps its data in files. */
  static final String DURABILITY = "durability";

  @TempDir Path scratch;

  final EngineUnderTest subject;
  final EngineEvents events = new EngineEvents();

  StorageEngine engine;
  Table table;

  private final List<StorageEngine> opened = new ArrayList<>();

  StorageSuite(EngineUnderTest subject) {
    this.subject = subject;
  }

  @BeforeEach
  void openEngine() {
    engine = open(home());
    table = engine.table("t");
  }

  @AfterEach
  void closeEngines() {
    opened.forEach(StorageEngine::close);
    assertThat(events.failures()).as("failures that the engine reported to its listener").isEmpty();
  }

  /** Returns the directory of {@link #engine}. */
  final Path home() {
    return scratch.resolve("engine");
  }

  /** Opens an engine that is closed after the test. */
  final StorageEngine open(Path directory) {
    StorageEngine fresh = subject.open(directory, events);
    opened.add(fresh);
    return fresh;
  }

  /** Closes {@link #engine} and opens it again. */
  final void reopen() {
    engine.close();
    engine = open(home());
    table = engine.table("t");
  }

  /** Reopens {@link #engine}, and asserts that it has the same tables with the same entries. */
  final void assertReopenChangesNothing() {
    Map<String, List<Samples.Pair>> before = contents();
    reopen();
    assertThat(contents()).as("after reopen").isEqualTo(before);
    before.forEach((name, pairs) ->
        pairs.forEach(pair ->
            assertThat(engine.get(engine.table(name), pair.key())).isEqualTo(pair.value())));
  }

  private Map<String, List<Samples.Pair>> contents() {
    Map<String, List<Samples.Pair>> contents = new TreeMap<>();
    for (String name : engine.tableNames()) {
      contents.put(name, Samples.pairs(engine, engine.table(name)));
    }
    return contents;
  }

  final void put(Bytes key, Bytes value) {
    engine.put(table, key, value, Durability.BUFFERED);
  }

  final void put(int number) {
    put(Samples.key(number), Samples.value(number));
  }

  /** Puts the entries numbered {@code from} (inclusive) to {@code to} (exclusive). */
  final void putAll(int from, int to) {
    putAll(from, to, Samples::value);
  }

  final void putAll(int from, int to, IntFunction<Bytes> values) {
    writeInBatch(batch -> {
      for (int number = from; number < to; number++) {
        batch.put(table, Samples.key(number), values.apply(number));
      }
    });
  }

  /** Writes test data in one batch, which is much faster on engines that flush every write. */
  final void writeInBatch(Consumer<WriteBatch> changes) {
    try (WriteBatch batch = engine.newBatch()) {
      changes.accept(batch);
      engine.write(batch, Durability.BUFFERED);
    }
  }

  final void delete(Bytes key) {
    engine.delete(table, key, Durability.BUFFERED);
  }
}
