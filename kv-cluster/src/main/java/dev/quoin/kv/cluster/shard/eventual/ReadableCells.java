package dev.quoin.kv.cluster.shard.eventual;

import static dev.quoin.kv.spi.storage.Damage.UNNAMED_TABLE;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.ClockRecord;
import dev.quoin.kv.cluster.shard.state.ContentPages;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/** Reads what is intact in the damaged engine of an eventual replica. Not thread-safe. */
final class ReadableCells {
  private static final int MAX_LOGGED_LOSSES = 10;
  private static final System.Logger LOG = System.getLogger(ReadableCells.class.getName());

  private final ObjLongConsumer<List<Cell>> pages;
  private final List<Cell> page = new ArrayList<>();
  private long pageBytes;
  private long replicatedUntil;

  /** The hybrid time of the latest cell in a table whose name is lost. */
  private long latestUnnamed;

  private long losses;
  private boolean hasStale;

  /**
   * Creates a reader that passes each page of cells to {@code pages}, with the hybrid time before
   * which a peer had all writes, or 0 if that is unknown.
   */
  ReadableCells(ObjLongConsumer<List<Cell>> pages) {
    this.pages = pages;
  }

  /** Receives a finding of the salvage, which is how an engine reports what it skips. */
  void found(Damage damage) {
    if (damage.effect() == Damage.Effect.LOST || damage.effect() == Damage.Effect.STALE) {
      hasStale |= damage.effect() == Damage.Effect.STALE;
      if (losses++ < MAX_LOGGED_LOSSES) {
        LOG.log(
            System.Logger.Level.WARNING, "the salvage of an eventual replica reports {0}", damage);
      }
    }
  }

  /** Returns whether the unreadable parts of the engine may hold the only copy of a write. */
  boolean mayHaveLostUnreplicated() {
    return (losses > 0 && replicatedUntil != UnreplicatedWrites.NONE)
        || (latestUnnamed != 0 && latestUnnamed >= replicatedUntil);
  }

  /**
   * Reads all tables. An engine that {@code isSalvaged} reports the rest of its damage at the end.
   */
  void read(StorageEngine engine, boolean isSalvaged) {
    for (String table : engine.tableNames()) {
      if (table.equals(MetaRecord.TABLE) || table.startsWith(UNNAMED_TABLE)) {
        scan(engine, table, this::examine);
      }
    }
    for (String table : engine.tableNames()) {
      if (StoreLayout.isKeyspace(table) && StoreLayout.keyspace(table) != ExpiryIndex.KEYSPACE) {
        int keyspace = StoreLayout.keyspace(table);
        scan(engine, table, (key, stored) -> add(new Cell(keyspace, key, stored)));
      }
    }
    flush();
    if (isSalvaged) {
      unlessLost(engine::verify);
    }
  }

  private void examine(Bytes key, Bytes stored) {
    if (key.equals(ClockRecord.KEY)) {
      replicatedUntil = ClockRecord.decode(stored).replicatedUntil();
    } else {
      latestUnnamed =
          Math.max(latestUnnamed, ValueHeader.decode(UNNAMED_TABLE, key, stored).index());
    }
  }

  private void add(Cell cell) {
    page.add(ContentPages.detached(cell));
    pageBytes += cell.key().length() + cell.stored().length();
  }

  private void flush() {
    // If the latest write of a key is lost, a salvage can return an earlier one. The receiver
    // stores unreplicated writes even after a purge, so then no write is marked as such.
    pages.accept(List.copyOf(page), hasStale ? 0 : replicatedUntil);
    page.clear();
    pageBytes = 0;
  }

  private void scan(StorageEngine engine, String table, BiConsumer<Bytes, Bytes> visitor) {
    Predicate<TableReader.Row> rows =
        row -> {
          unlessLost(() -> visitor.accept(row.key(), row.stored()));
          if (pageBytes >= HandoffTarget.PAGE_BYTES) {
            flush();
          }
          return true;
        };
    TableReader.of(engine)
        .reporting(range -> lost(range.cause()))
        .read(engine.table(table), null, rows);
  }

  private void unlessLost(Runnable read) {
    try {
      read.run();
    } catch (KvException e) {
      lost(e);
    }
  }

  private void lost(KvException failure) {
    if (!TableReader.isUnreadable(failure)) {
      throw failure;
    }
    found(Damage.lost(null, null, String.valueOf(failure.getMessage())));
  }
}
