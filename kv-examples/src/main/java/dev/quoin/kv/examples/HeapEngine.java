package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A minimal custom storage engine, which keeps sorted maps on the heap and persists nothing. It
 * suits tests and small caches. Test a persistent engine by extending {@code StorageEngineTck} and
 * {@code CrashTck} from kv-tck, which cover the whole contract.
 */
public final class HeapEngine implements StorageEngine {
  private final Map<String, HeapTable> tables = new TreeMap<>();
  private boolean closed;

  private record HeapTable(String name, NavigableMap<Bytes, Bytes> entries) implements Table {}

  @Override
  public String name() {
    return "heap";
  }

  private synchronized NavigableMap<Bytes, Bytes> open(Table table) {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the engine is closed");
    }
    return ((HeapTable) table).entries();
  }

  @Override
  public synchronized Table table(String name) {
    return tables.computeIfAbsent(name, absent -> new HeapTable(absent, new TreeMap<>()));
  }

  @Override
  public synchronized Set<String> tableNames() {
    return new TreeSet<>(tables.keySet());
  }

  @Override
  public synchronized void dropTable(Table table) {
    open(table).clear();
    tables.remove(table.name());
  }

  @Override
  public synchronized @Nullable Bytes get(Table table, Bytes key) {
    return open(table).get(key);
  }

  @Override
  public synchronized void put(
      Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    open(table).put(key, head.concat(body));
  }

  @Override
  public synchronized void delete(Table table, Bytes key, Durability durability) {
    open(table).remove(key);
  }

  /** A list of pending writes. It is atomic because it is applied under the engine's lock. */
  private final class HeapBatch implements WriteBatch {
    private final List<Runnable> writes = new ArrayList<>();
    private long bytes;

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body) {
      writes.add(() -> HeapEngine.this.put(table, key, head, body, Durability.NONE));
      bytes += key.length() + head.length() + body.length();
    }

    @Override
    public void delete(Table table, Bytes key) {
      writes.add(() -> HeapEngine.this.delete(table, key, Durability.NONE));
      bytes += key.length();
    }

    @Override
    public int count() {
      return writes.size();
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public void clear() {
      writes.clear();
      bytes = 0;
    }

    @Override
    public void close() {
      clear();
    }
  }

  @Override
  public WriteBatch newBatch() {
    return new HeapBatch();
  }

  @Override
  public synchronized void write(WriteBatch batch, Durability durability) {
    ((HeapBatch) batch).writes.forEach(Runnable::run);
  }

  /** Copies the range, so that later writes do not affect the cursor. */
  @Override
  public synchronized Cursor scan(Table table, ScanRange range) {
    return new HeapCursor(part(open(table), range));
  }

  private static List<Map.Entry<Bytes, Bytes>> part(
      NavigableMap<Bytes, Bytes> all, ScanRange range) {
    KeyRange keys = range.keys();
    NavigableMap<Bytes, Bytes> part = all;
    if (keys.isEmpty()) {
      return List.of();
    }
    if (keys.from() != null) {
      part = part.tailMap(keys.from(), true);
    }
    if (keys.to() != null) {
      part = part.headMap(keys.to(), false);
    }
    List<Map.Entry<Bytes, Bytes>> copy = new ArrayList<>();
    for (Map.Entry<Bytes, Bytes> entry :
        (range.reverse() ? part.descendingMap() : part).entrySet()) {
      copy.add(Map.entry(entry.getKey(), range.keysOnly() ? Bytes.EMPTY : entry.getValue()));
    }
    return copy;
  }

  private static final class HeapCursor implements Cursor {
    private final Iterator<Map.Entry<Bytes, Bytes>> rest;
    private Map.@Nullable Entry<Bytes, Bytes> current;

    HeapCursor(List<Map.Entry<Bytes, Bytes>> entries) {
      this.rest = entries.iterator();
    }

    @Override
    public boolean next() {
      current = rest.hasNext() ? rest.next() : null;
      return current != null;
    }

    private Map.Entry<Bytes, Bytes> current() {
      if (current == null) {
        throw new IllegalStateException("no current entry; call next() first");
      }
      return current;
    }

    @Override
    public Bytes key() {
      return current().getKey();
    }

    @Override
    public Bytes value() {
      return current().getValue();
    }

    @Override
    public void close() {}
  }

  @Override
  public synchronized Snapshot snapshot() {
    Map<String, NavigableMap<Bytes, Bytes>> copies = new TreeMap<>();
    tables.forEach((name, table) -> copies.put(name, new TreeMap<>(table.entries())));
    return new Snapshot() {
      private NavigableMap<Bytes, Bytes> copy(Table table) {
        return copies.getOrDefault(table.name(), new TreeMap<>());
      }

      @Override
      public @Nullable Bytes get(Table table, Bytes key) {
        return copy(table).get(key);
      }

      @Override
      public Cursor scan(Table table, ScanRange range) {
        return new HeapCursor(part(copy(table), range));
      }

      @Override
      public void close() {
        copies.clear();
      }
    };
  }

  @Override
  public void checkpoint(Path target) {
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED, "the heap engine does not support checkpoints");
  }

  @Override
  public void sync() {}

  @Override
  public void compact() {}

  @Override
  public void verify() {}

  @Override
  public EngineLimits limits() {
    return new EngineLimits(
        4096, EngineLimits.GUARANTEED_VALUE_BYTES, EngineLimits.GUARANTEED_BATCH_BYTES);
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  @Override
  public synchronized EngineStatistics statistics() {
    long entries = tables.values().stream().mapToLong(table -> table.entries().size()).sum();
    return new EngineStatistics(entries, 0, 0, 0, 0, Map.of());
  }

  @Override
  public synchronized void close() {
    closed = true;
  }
}
