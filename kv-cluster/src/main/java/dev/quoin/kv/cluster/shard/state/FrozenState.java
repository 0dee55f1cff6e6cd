package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A replica's tables at one log index, for a comparison with other replicas or a transfer to one.
 * While it is open, the replica keeps the tables of dropped keyspaces. Thread-safe.
 */
public final class FrozenState implements AutoCloseable {
  /**
   * The digest of a range. Replicas with equal content choose the same range.
   *
   * @param bytes the size of the keys and values in the range
   * @param next where the next range starts, or null after the last
   */
  public record Digest(long checksum, long bytes, @Nullable Position next) {}

  private final Map<String, Table> tables = new TreeMap<>();
  private final Runnable release;
  private final Snapshot snapshot;
  private final TableReader reader;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** {@code release} runs once, when this state is closed. */
  FrozenState(StorageEngine engine, Runnable release) {
    this.release = release;
    // List the tables twice, to include one that is dropped or created at the same time.
    addTables(engine);
    this.snapshot = engine.snapshot();
    snapshot.markAsLongLived();
    addTables(engine);
    this.reader = TableReader.of(engine, snapshot);
  }

  private void addTables(StorageEngine engine) {
    engine.tableNames().forEach(name -> tables.computeIfAbsent(name, engine::table));
  }

  /** Returns the index of the last log entry that this state contains. */
  public long index() {
    return AppliedRecord.read(snapshot, Objects.requireNonNull(tables.get(MetaRecord.TABLE)))
        .index();
  }

  /** Returns the names of the tables, in order. */
  public List<String> tables() {
    return List.copyOf(tables.keySet());
  }

  /** Reads a page as {@link TableReader#read} does. An unknown table is empty. */
  public @Nullable Bytes read(String name, @Nullable Bytes from, Predicate<TableReader.Row> page) {
    Table table = tables.get(name);
    return table == null ? null : reader.read(table, from, page);
  }

  /**
   * Returns the digest of the range that starts at a position. The ranges cover the keyspaces and
   * the expiry index, but not the sessions, which depend on the engine's limits. Blocks on disk.
   *
   * @throws KvException if the engine fails; NOT_FOUND if a table has been dropped meanwhile
   */
  public Digest digest(Position from) {
    // Not CRC32C, which the values contain, so that two checksums cannot cancel each other.
    CRC32 checksum = new CRC32();
    ByteBuffer head = ByteBuffer.allocate(3 * Integer.BYTES);
    TableReader.Budget budget = new TableReader.Budget();
    for (int keyspace : new TreeSet<>(Tables.keyspaces(tables.keySet())).tailSet(from.keyspace())) {
      Bytes next =
          read(
              StoreLayout.table(keyspace),
              keyspace == from.keyspace() ? from.key() : null,
              row -> {
                if (!budget.admits(row)) {
                  return false;
                }
                head.clear().putInt(keyspace);
                checksum.update(
                    head.putInt(row.key().length()).putInt(row.stored().length()).flip());
                checksum.update(row.key().asByteBuffer());
                checksum.update(row.stored().asByteBuffer());
                return true;
              });
      if (next != null) {
        return new Digest(checksum.getValue(), budget.bytes(), new Position(keyspace, next));
      }
    }
    return new Digest(checksum.getValue(), budget.bytes(), null);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      release.run();
      snapshot.close();
    }
  }
}
