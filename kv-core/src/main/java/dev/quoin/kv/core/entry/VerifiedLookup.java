package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Looks keys up without taking damage for absence. In an engine without checksums, a damaged key
 * hides its own entry and can misdirect the search for others. Either way the search ends next to
 * that key, whose {@link ValueHeader} then has a wrong checksum.
 */
public final class VerifiedLookup {
  private static final String EXPIRY_INDEX = StoreLayout.table(ExpiryIndex.KEYSPACE);

  private VerifiedLookup() {}

  /**
   * Returns a stored value, which the caller must verify, or null if the key is absent.
   *
   * @throws KvException DAMAGED if the key is not found and an entry next to it is damaged
   */
  public static @Nullable Bytes get(StorageEngine engine, Table table, Bytes key) {
    return get(engine, engine, table, key);
  }

  /** Like {@link #get(StorageEngine, Table, Bytes)}, in a snapshot of the engine. */
  public static @Nullable Bytes get(
      StorageEngine engine, StorageReader reader, Table table, Bytes key) {
    Bytes stored = reader.get(table, key);
    if (stored == null
        && !engine.capabilities().contains(Capability.CHECKSUMS)
        && hasHeaders(table)) {
      verifyFirst(reader, table, ScanRange.forward(new KeyRange(key, null)));
      verifyFirst(reader, table, new ScanRange(new KeyRange(null, key), true, false));
    }
    return stored;
  }

  /** Returns whether all values of a table start with a {@link ValueHeader}. */
  public static boolean hasHeaders(Table table) {
    return StoreLayout.isKeyspace(table.name()) && !table.name().equals(EXPIRY_INDEX);
  }

  private static void verifyFirst(StorageReader reader, Table table, ScanRange range) {
    try (Cursor cursor = reader.scan(table, range)) {
      if (cursor.next()) {
        ValueHeader.decode(table.name(), cursor.key(), cursor.value());
      }
    }
  }
}
