package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage.Stored;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Iterator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Updates an older state of a group to a newer one, page by page.
 *
 * <p>Both states result from applying a prefix of the same log. Every entry of the newer state that
 * was written before the older state's index therefore exists unchanged, and in the same order, in
 * the older state, and a checksum suffices to tell it from a deleted entry. If that assumption is
 * violated, the checksums do not match and the transfer fails.
 *
 * <p>With 16-byte keys and 256-byte values, of which 15% were overwritten and 5% deleted, this
 * transfers 17% of a full copy. Sending keys instead of checksums, or a digest per 64 entries,
 * would take 21%, and a change log 16%. Both sides read their whole state.
 */
final class DifferenceWriter {
  /** The size at which a write batch is flushed. */
  private static final long BATCH_BYTES = 4 << 20;

  private final StorageEngine engine;
  private final Durability durability;
  private final boolean hasOlderState;

  /**
   * Creates a writer, which needs exclusive use of the engine.
   *
   * @param hasOlderState false if the engine is empty
   */
  DifferenceWriter(StorageEngine engine, Durability durability, boolean hasOlderState) {
    this.engine = engine;
    this.durability = durability;
    this.hasOlderState = hasOlderState;
  }

  /** Drops tables that the newer state does not have. */
  void dropAllBut(Collection<String> tables) {
    for (String name : engine.tableNames()) {
      if (!tables.contains(name)) {
        engine.dropTable(engine.table(name));
      }
    }
  }

  /**
   * Updates a page's key range to match the page.
   *
   * @throws KvException DAMAGED if the two states come from different logs; any engine failure
   */
  void write(DifferencePage.Location location, DifferencePage page) {
    Table table = engine.table(location.table());
    try (WriteBatch batch = engine.newBatch()) {
      if (hasOlderState || !page.kept().isEmpty()) {
        deleteRemovedKeys(table, range(location.after(), page.end()), page, batch);
      }
      for (Stored entry : page.written()) {
        batch.put(table, entry.key(), entry.value());
        flush(batch, BATCH_BYTES);
      }
      flush(batch, 1);
    }
  }

  private static KeyRange range(@Nullable Bytes after, @Nullable Bytes end) {
    return new KeyRange(
        after == null ? null : KeyRange.after(after), end == null ? null : KeyRange.after(end));
  }

  private void deleteRemovedKeys(
      Table table, KeyRange range, DifferencePage page, WriteBatch batch) {
    boolean versioned = StoreLayout.isKeyspace(table.name());
    ByteBuffer kept = page.kept().asByteBuffer();
    CRC32C keptKeys = new CRC32C();
    Iterator<Stored> written = page.written().iterator();
    Stored next = written.hasNext() ? written.next() : null;
    try (Cursor local = engine.scan(table, ScanRange.forward(range))) {
      while (local.next()) {
        Bytes key = local.key();
        while (next != null && next.key().compareTo(key) < 0) {
          next = written.hasNext() ? written.next() : null;
        }
        if (next != null && next.key().equals(key)) {
          continue;
        }
        if (versioned && isNext(kept, table, key, local.value())) {
          kept.getInt();
          keptKeys.update(key.asByteBuffer());
        } else {
          batch.delete(table, key);
          flush(batch, BATCH_BYTES);
        }
      }
    }
    if (kept.hasRemaining() || (int) keptKeys.getValue() != page.keptKeys()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "table %s does not match the peer's copy: %s unchanged entries are missing locally, or their keys differ"
              .formatted(table.name(), kept.remaining() / Integer.BYTES));
    }
  }

  private static boolean isNext(ByteBuffer kept, Table table, Bytes key, Bytes value) {
    ValueHeader.decode(table.name(), key, value);
    return kept.remaining() >= Integer.BYTES
        && kept.getInt(kept.position()) == ValueHeader.checksum(value);
  }

  private void flush(WriteBatch batch, long bytes) {
    if (batch.count() > 0 && batch.bytes() >= bytes) {
      engine.write(batch, durability);
      batch.clear();
    }
  }
}
