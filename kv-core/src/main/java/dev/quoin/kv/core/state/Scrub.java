package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the records of a replica, in short steps, that verifies their checksums. It holds
 * no resources between steps. Not thread-safe.
 */
public final class Scrub {
  /** The size of a step, in which each record counts as {@link #RECORD_BYTES} more than it has. */
  private static final int STEP_BYTES = 4 << 20;

  private static final int RECORD_BYTES = 200;

  // The table and the key at which the next step begins.
  private String tableName = "";
  private @Nullable Bytes from;

  /**
   * Runs one step, and returns whether the pass is complete. Throws DAMAGED for a corrupt record.
   */
  boolean step(StorageEngine engine, List<Table> tables) {
    long bytes = 0;
    for (Table table : tables) {
      int order = table.name().compareTo(tableName);
      if (order < 0) {
        continue;
      }
      // Not every engine has checksums of its own.
      boolean hasHeaders = VerifiedLookup.hasHeaders(table);
      KeyRange range = new KeyRange(order == 0 ? from : null, null);
      try (Cursor cursor = engine.scan(table, ScanRange.forward(range))) {
        while (cursor.next()) {
          if (bytes >= STEP_BYTES) {
            tableName = table.name();
            from = cursor.key();
            return false;
          }
          Bytes value = cursor.value();
          if (hasHeaders) {
            ValueHeader.decode(table.name(), cursor.key(), value);
          }
          bytes += RECORD_BYTES + value.length();
        }
      } catch (KvException e) {
        // A table that was dropped meanwhile has nothing to verify.
        if (e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
      }
    }
    return true;
  }
}
