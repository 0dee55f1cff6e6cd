package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.NeighbourReader;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an embedded store uses the optional shortcuts of its engine. */
class EngineShortcutsTest {
  @TempDir Path directory;

  @Test
  void absentKeyNeedsCursorsOnlyIfANeighbourIsDamaged() {
    Recording engine = new Recording(directory);
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("1"));
      engine.calls.clear();
      assertThat(keyspace.get(utf8("b"))).isEmpty();
      assertThat(engine.calls).isEmpty();

      engine.reportsDamage = true;
      assertThat(keyspace.get(utf8("b"))).isEmpty();
      assertThat(engine.calls).containsExactly("scan", "scan");
    }
  }

  @Test
  void scanPassesItsLimitToTheCursor() {
    Recording engine = new Recording(directory);
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("1"));
      engine.calls.clear();
      assertThat(keyspace.scan(Scan.range(KeyRange.all()).limit(25)).entries()).hasSize(1);
      assertThat(engine.calls).containsExactly("scan", "expect 25");
    }
  }

  private static final class Recording extends ForwardingStorageEngine implements NeighbourReader {
    final List<String> calls = new CopyOnWriteArrayList<>();
    boolean reportsDamage;

    Recording(Path directory) {
      super(
          new ReferenceEngineFactory()
              .open(directory, Platform.system(), StorageListener.NONE, Map.of()));
    }

    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public Bytes get(Table table, Bytes key, BiConsumer<Bytes, Bytes> neighbours) {
      if (reportsDamage) {
        neighbours.accept(utf8("a"), utf8("no header"));
      }
      return get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      calls.add("scan");
      Cursor cursor = super.scan(table, range);
      return (Cursor)
          Proxy.newProxyInstance(
              Cursor.class.getClassLoader(),
              new Class<?>[] {Cursor.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("expect")) {
                  calls.add("expect " + arguments[0]);
                }
                return method.invoke(cursor, arguments);
              });
    }
  }
}
