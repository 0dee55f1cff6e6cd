package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.salvage.SalvagedMetadata;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.TransformingEngine;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One pass over an engine that was opened for salvage: first the metadata, then all entries. */
final class SalvageReader {
  private static final String EXPIRY_INDEX = StoreLayout.table(ExpiryIndex.KEYSPACE);

  private final StorageEngine engine;
  private final SalvageFindings findings;
  private final SalvagedMetadata metadata;
  private final TreeSet<String> unread;
  private long entries;
  private long bytes;
  private long lastTimestamp;

  /** Reads the metadata, and fails unless it is that of an embedded store. */
  SalvageReader(StorageEngine engine, SalvageFindings findings) {
    TransformingEngine.checkDecoded(engine);
    this.engine = engine;
    this.findings = findings;
    this.metadata = findings.metadata;
    this.unread = new TreeSet<>(engine.tableNames());
    if (!unread.isEmpty()) {
      // A store creates its metadata table first, but all records of that table may be lost.
      String first = unread.first();
      scan(isUnnamed(first) && !holdsEntries(first) ? first : MetaRecord.TABLE, metadata::add);
    }
    List<KeyspaceRoute> adopted =
        metadata.adopt(unread.stream().filter(this::mayBeKeyspace).toList());
    findings.release();
    for (KeyspaceRoute route : adopted) {
      findings.report(
          new Finding(
              Damage.Effect.LOST,
              route.name(),
              null,
              "its definition is lost; salvage saves its entries under this name, with a single route and the highest value limit"));
    }
  }

  private static boolean isUnnamed(String table) {
    return table.startsWith(Damage.UNNAMED_TABLE);
  }

  private boolean mayBeKeyspace(String table) {
    return isUnnamed(table)
        ? holdsEntries(table)
        : StoreLayout.isKeyspace(table) && !table.equals(EXPIRY_INDEX);
  }

  /** Returns whether any value in a table has a valid header, which metadata and sessions lack. */
  private boolean holdsEntries(String table) {
    try (Cursor cursor = open(table)) {
      while (cursor != null && advance(table, cursor)) {
        if (accepts((key, stored) -> ValueHeader.decode(table, key, stored), cursor)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Passes each intact entry to {@code rows}, and checks the rest of the store. */
  SalvageReport readEntries(Consumer<Row> rows) {
    metadata.byTable().forEach((table, route) -> readKeyspace(table, route, rows));
    if (unread.contains(EXPIRY_INDEX)) {
      scan(EXPIRY_INDEX, (key, stored) -> ValueHeader.decode(EXPIRY_INDEX, key, stored));
    }
    if (unread.contains(StoreLayout.SESSIONS)) {
      scan(StoreLayout.SESSIONS, MetaRecord::open);
    }
    List.copyOf(unread).forEach(table -> scan(table, (key, stored) -> {}));
    try {
      engine.verify();
    } catch (KvException e) {
      reportUnreadable(null, e);
    }
    return findings.summary(entries, bytes);
  }

  private void readKeyspace(String table, KeyspaceRoute route, Consumer<Row> rows) {
    // Earlier releases restored an empty keyspace without a table, so that alone is no damage.
    if (unread.contains(table) || metadata.isIncomplete()) {
      scan(
          table,
          (key, stored) -> {
            ValueHeader header = ValueHeader.decode(route.name(), key, stored);
            rows.accept(new Row(0, route.number(), key, 0, stored));
            lastTimestamp = Math.max(lastTimestamp, header.timestamp());
            bytes += key.length() + stored.length() - header.bytes();
            if (++entries % Verification.PROGRESS_INTERVAL == 0) {
              findings.listener.progress(route.name(), entries, bytes);
            }
          });
    }
    findings.listener.progress(route.name(), entries, bytes);
  }

  /** Visits the records of a table. The visitor throws DAMAGED for a corrupt one. */
  private void scan(String table, BiConsumer<Bytes, Bytes> visitor) {
    if (!unread.remove(table)) {
      findings.accept(Damage.lost(table, null, "its table is missing"));
      return;
    }
    try (Cursor cursor = open(table)) {
      while (cursor != null && advance(table, cursor)) {
        if (!accepts(visitor, cursor)) {
          findings.accept(
              Damage.lost(table, cursor.key(), "the key and value do not match their checksum"));
        }
      }
    }
  }

  private static boolean accepts(BiConsumer<Bytes, Bytes> visitor, Cursor cursor) {
    try {
      visitor.accept(cursor.key(), cursor.value());
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return false;
    }
  }

  private @Nullable Cursor open(String table) {
    try {
      return engine.scan(engine.table(table), ScanRange.all());
    } catch (KvException e) {
      reportUnreadable(table, e);
      return null;
    }
  }

  private boolean advance(String table, Cursor cursor) {
    try {
      return cursor.next();
    } catch (KvException e) {
      reportUnreadable(table, e);
      return false;
    }
  }

  private void reportUnreadable(@Nullable String table, KvException failure) {
    if (failure.code() != ErrorCode.DAMAGED && failure.code() != ErrorCode.IO_ERROR) {
      throw failure;
    }
    findings.accept(Damage.lost(table, null, "cannot read any further: " + failure.getMessage()));
  }

  SalvagedMetadata metadata() {
    return metadata;
  }

  /** Returns the latest hybrid time in everything that was read. */
  long lastTimestamp() {
    return Math.max(lastTimestamp, metadata.timestamp());
  }
}
