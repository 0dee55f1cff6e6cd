package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.CloseGate;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A minimal custom storage engine, which keeps sorted maps on the heap and persists nothing. It
 * passes all tests of {@code StorageEngineTck} except those tagged {@code durability}. For
 * simplicity, reads wait for writes, and snapshots and cursors copy their entries.
 */
public final class HeapEngine implements StorageEngine {
  static final String NAME = "heap";

  private static final EngineLimits LIMITS =
      new EngineLimits(
          4096, EngineLimits.GUARANTEED_VALUE_BYTES, EngineLimits.GUARANTEED_BATCH_BYTES);

  private final Map<String, HeapTable> tables = new TreeMap<>();
  private final CloseGate gate = new CloseGate("the engine");
  private final Runnable onClose;

  /** Creates an empty engine without a directory. */
  public HeapEngine() {
    this(() -> {});
  }

  HeapEngine(Runnable onClose) {
    this.onClose = onClose;
  }

  private final class HeapTable implements Table {
    final HeapEngine owner = HeapEngine.this;
    final NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    private final String name;

    HeapTable(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }
  }

  private static void require(boolean condition, ErrorCode code, String message) {
    if (!condition) {
      throw KvException.notApplied(code, message);
    }
  }

  /** Checks that the engine is open and the handle is valid, and returns the table's entries. */
  private synchronized NavigableMap<Bytes, Bytes> entries(Table table) {
    gate.checkOpen();
    if (!(table instanceof HeapTable own) || own.owner != this) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "the table is of another engine");
    }
    require(own.equals(tables.get(own.name())), ErrorCode.NOT_FOUND, "the table was dropped");
    return own.entries;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public synchronized Table table(String name) {
    gate.checkOpen();
    require(
        name.matches("[A-Za-z0-9._-]{1,64}"),
        ErrorCode.INVALID_ARGUMENT,
        "invalid table name: " + name);
    return tables.computeIfAbsent(name, HeapTable::new);
  }

  @Override
  public synchronized Set<String> tableNames() {
    gate.checkOpen();
    return new TreeSet<>(tables.keySet());
  }

  @Override
  public synchronized void dropTable(Table table) {
    entries(table).clear();
    tables.remove(table.name());
  }

  @Override
  public synchronized @Nullable Bytes get(Table table, Bytes key) {
    LIMITS.checkKey(key);
    return entries(table).get(key);
  }

  @Override
  public synchronized void put(
      Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    LIMITS.checkKey(key);
    LIMITS.checkValue(head, body);
    entries(table).put(key, head.concat(body));
  }

  @Override
  public synchronized void delete(Table table, Bytes key, Durability durability) {
    LIMITS.checkKey(key);
    entries(table).remove(key);
  }

  /** A pending put, or a delete if the value is null. */
  private record Write(Table table, Bytes key, @Nullable Bytes value) {}

  private final class HeapBatch implements WriteBatch {
    final HeapEngine owner = HeapEngine.this;
    private final List<Write> writes = new ArrayList<>();
    private long bytes;
    private boolean closed;

    List<Write> writes() {
      require(!closed, ErrorCode.CLOSED, "the batch is closed");
      return writes;
    }

    private void add(Write write, int valueBytes) {
      entries(write.table());
      LIMITS.checkKey(write.key());
      long total = bytes() + write.key().length() + valueBytes;
      LIMITS.checkBatch(total);
      writes.add(write);
      bytes = total;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body) {
      int length = LIMITS.checkValue(head, body);
      add(new Write(table, key, head.concat(body)), length);
    }

    @Override
    public void delete(Table table, Bytes key) {
      add(new Write(table, key, null), 0);
    }

    @Override
    public int count() {
      return writes().size();
    }

    @Override
    public long bytes() {
      return writes().isEmpty() ? 0 : bytes;
    }

    @Override
    public void clear() {
      writes().clear();
    }

    @Override
    public void close() {
      writes.clear();
      closed = true;
    }
  }

  @Override
  public WriteBatch newBatch() {
    gate.checkOpen();
    return new HeapBatch();
  }

  /** Atomic, because it holds the lock and checks every table before it changes any. */
  @Override
  public synchronized void write(WriteBatch batch, Durability durability) {
    gate.checkOpen();
    if (!(batch instanceof HeapBatch own) || own.owner != this) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "the batch is of another engine");
    }
    own.writes().forEach(write -> entries(write.table()));
    for (Write write : own.writes()) {
      Bytes value = write.value();
      if (value == null) {
        entries(write.table()).remove(write.key());
      } else {
        entries(write.table()).put(write.key(), value);
      }
    }
  }

  @Override
  public synchronized Cursor scan(Table table, ScanRange range) {
    return new HeapCursor(entries(table), range, gate::checkOpen);
  }

  @Override
  public synchronized Snapshot snapshot() {
    gate.checkOpen();
    Map<Table, NavigableMap<Bytes, Bytes>> copies = new HashMap<>();
    tables.values().forEach(table -> copies.put(table, new TreeMap<>(table.entries)));
    return new Snapshot() {
      private volatile boolean closed;

      private NavigableMap<Bytes, Bytes> copy(Table table) {
        require(!closed, ErrorCode.CLOSED, "the snapshot is closed");
        entries(table);
        return copies.getOrDefault(table, Collections.emptyNavigableMap());
      }

      @Override
      public @Nullable Bytes get(Table table, Bytes key) {
        LIMITS.checkKey(key);
        return copy(table).get(key);
      }

      @Override
      public Cursor scan(Table table, ScanRange range) {
        return new HeapCursor(copy(table), range, () -> copy(table));
      }

      @Override
      public void close() {
        closed = true;
      }
    };
  }

  @Override
  public void checkpoint(Path target) {
    gate.checkOpen();
    Path parent = target.toAbsolutePath().getParent();
    require(
        !Files.exists(target) && parent != null && Files.isDirectory(parent),
        ErrorCode.INVALID_ARGUMENT,
        target + " must be a new directory whose parent exists");
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "the heap engine writes no files");
  }

  @Override
  public void sync() {
    gate.checkOpen();
  }

  @Override
  public void compact() {
    gate.checkOpen();
  }

  @Override
  public void verify() {
    gate.checkOpen();
  }

  @Override
  public EngineLimits limits() {
    return LIMITS;
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  /** Visits every entry. An engine for large stores would keep running totals. */
  @Override
  public synchronized EngineStatistics statistics() {
    gate.checkOpen();
    long entries = 0;
    long bytes = 0;
    for (HeapTable table : tables.values()) {
      for (Map.Entry<Bytes, Bytes> entry : table.entries.entrySet()) {
        entries++;
        bytes += entry.getKey().length() + entry.getValue().length();
      }
    }
    return new EngineStatistics(entries, bytes, 0, 0, 0, Map.of());
  }

  @Override
  public synchronized void close() {
    if (gate.close()) {
      onClose.run();
    }
  }
}
