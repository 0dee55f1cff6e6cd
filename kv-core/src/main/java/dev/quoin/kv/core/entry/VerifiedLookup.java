package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.NeighbourReader;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.util.function.BiConsumer;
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
   * @throws KvException DAMAGED if the key is not found and a damaged entry next to it may hide it
   */
  public static @Nullable Bytes get(StorageEngine engine, Table table, Bytes key) {
    return get(engine, engine, table, key);
  }

  /** Like {@link #get(StorageEngine, Table, Bytes)}, in a snapshot of the engine. */
  public static @Nullable Bytes get(
      StorageEngine engine, StorageReader reader, Table table, Bytes key) {
    if (reader instanceof NeighbourReader direct) {
      NeighbourCheck check = new NeighbourCheck(table);
      Bytes found = direct.get(table, key, check);
      if (!check.foundDamage) {
        return found;
      }
    }
    Bytes stored = reader.get(table, key);
    if (stored == null
        && !engine.capabilities().contains(Capability.CHECKSUMS)
        && hasHeaders(table)) {
      verifyFirst(reader, table, key, false);
      verifyFirst(reader, table, key, true);
    }
    return stored;
  }

  /** Returns whether all values of a table start with a {@link ValueHeader}. */
  public static boolean hasHeaders(Table table) {
    return StoreLayout.isKeyspace(table.name()) && !table.name().equals(EXPIRY_INDEX);
  }

  private static void verifyFirst(StorageReader reader, Table table, Bytes key, boolean reverse) {
    KeyRange range = reverse ? new KeyRange(null, key) : new KeyRange(key, null);
    try (Cursor cursor = reader.scan(table, new ScanRange(range, reverse, false))) {
      KvException damage = cursor.next() ? damage(table, cursor.key(), cursor.value()) : null;
      if (damage != null && mayHide(table, key, cursor, reverse)) {
        throw damage;
      }
    }
  }

  /**
   * Returns whether the damaged entry at the cursor may be the one of {@code key}, or may have
   * misdirected the search. Otherwise one bad value would fail the reads of all absent keys near
   * it.
   */
  private static boolean mayHide(Table table, Bytes key, Cursor cursor, boolean reverse) {
    // The header follows the key, so damage that covers both leaves no format byte.
    if (!ValueHeader.hasFormat(cursor.value()) || damage(table, key, cursor.value()) == null) {
      return true;
    }
    // If the search stopped too early, the next entry is not beyond the key.
    if (!cursor.next()) {
      return false;
    }
    int order = cursor.key().compareTo(key);
    return (reverse ? order >= 0 : order <= 0)
        || damage(table, cursor.key(), cursor.value()) != null;
  }

  private static @Nullable KvException damage(Table table, Bytes key, Bytes stored) {
    try {
      ValueHeader.decode(table.name(), key, stored);
      return null;
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return e;
    }
  }

  /**
   * Notes whether a neighbour is damaged, in which case cursors decide whether it hides the key.
   */
  private static final class NeighbourCheck implements BiConsumer<Bytes, Bytes> {
    private final Table table;
    private final boolean hasHeaders;
    boolean foundDamage;

    NeighbourCheck(Table table) {
      this.table = table;
      this.hasHeaders = hasHeaders(table);
    }

    @Override
    public void accept(Bytes key, Bytes stored) {
      foundDamage |= hasHeaders && damage(table, key, stored) != null;
    }
  }
}
