package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.state.ContentPages.Position;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A replica's keyspaces and expiry index at one log index, for comparison with other replicas. The
 * records of sessions are left out, because they depend on the engine's limits.
 */
public final class FrozenState implements AutoCloseable {
  /** The size of a range, in which each record counts as {@link #RECORD_BYTES} more than it has. */
  private static final int RANGE_BYTES = 4 << 20;

  private static final int RECORD_BYTES = 200;

  /**
   * The digest of a range. Replicas with equal content choose the same range.
   *
   * @param bytes the size of the keys and values in the range
   * @param next where the next range starts, or null after the last
   */
  public record Digest(long checksum, long bytes, @Nullable Position next) {}

  private final StorageEngine engine;
  private final NavigableMap<Integer, Table> tables = new TreeMap<>();
  private final Snapshot snapshot;

  FrozenState(StorageEngine engine, Tables open) {
    this.engine = engine;
    open.open().forEach(keyspace -> tables.put(keyspace, open.of(keyspace)));
    this.snapshot = engine.snapshot();
  }

  /**
   * Returns the digest of the range that starts at a position. Blocks on disk.
   *
   * @throws KvException if the engine fails; NOT_FOUND if a table has been dropped meanwhile
   */
  public Digest digest(Position from) {
    // Not CRC32C, which the values contain, so that two checksums cannot cancel each other.
    CRC32 checksum = new CRC32();
    ByteBuffer head = ByteBuffer.allocate(3 * Integer.BYTES);
    long bytes = 0;
    long records = 0;
    for (Map.Entry<Integer, Table> table : tables.tailMap(from.keyspace(), true).entrySet()) {
      int keyspace = table.getKey();
      Bytes first = keyspace == from.keyspace() && !from.key().isEmpty() ? from.key() : null;
      Position next = null;
      try (Cursor cursor =
          snapshot.scan(table.getValue(), ScanRange.forward(new KeyRange(first, null)))) {
        while (cursor.next()) {
          Bytes key = cursor.key();
          if (bytes + records * RECORD_BYTES >= RANGE_BYTES) {
            next = new Position(keyspace, Bytes.copyOf(key.asByteBuffer()));
            break;
          }
          Bytes value = cursor.value();
          checksum.update(
              head.clear().putInt(keyspace).putInt(key.length()).putInt(value.length()).flip());
          checksum.update(key.asByteBuffer());
          checksum.update(value.asByteBuffer());
          bytes += key.length() + value.length();
          records++;
        }
      }
      // A snapshot may show a dropped table as empty. This lookup then fails.
      var unused = engine.get(table.getValue(), Bytes.utf8("any key"));
      if (next != null) {
        return new Digest(checksum.getValue(), bytes, next);
      }
    }
    return new Digest(checksum.getValue(), bytes, null);
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
