package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the records of a replica, in short steps, that verifies their checksums. It holds
 * no resources between steps. Not thread-safe.
 */
public final class Scrub {
  // The table and the key at which the next step begins.
  private String tableName = "";
  private @Nullable Bytes from;

  /**
   * Runs one step, and returns whether the pass is complete. Throws DAMAGED for a corrupt record.
   */
  boolean step(StorageEngine engine, List<Table> tables) {
    TableReader reader = TableReader.of(engine);
    TableReader.Budget budget = new TableReader.Budget();
    for (Table table : tables) {
      int order = table.name().compareTo(tableName);
      try {
        Bytes next =
            order < 0 ? null : reader.read(table, order == 0 ? from : null, budget::admits);
        if (next != null) {
          tableName = table.name();
          from = next;
          return false;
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
