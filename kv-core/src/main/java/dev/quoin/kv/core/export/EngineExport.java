package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The export logic that embedded stores and replicas share. */
public final class EngineExport {
  /** The page of an empty keyspace. */
  public static final Export.Entries NOTHING = new Export.Entries(List.of(), null, 0);

  private static final long MAX_SKEW_MILLIS = 60_000;

  /** The expiry that marks a tombstone in an eventual pool. */
  private static final long TOMBSTONE = 1;

  private EngineExport() {}

  /** Implements {@link Export#scan}. Fails on a damaged entry, so that a backup never omits one. */
  public static Export.Entries scan(
      StorageReader reader, Table table, @Nullable Bytes from, long sinceMillis) {
    List<Export.Scanned> entries = new ArrayList<>();
    long bytes = 0;
    try (Cursor cursor = reader.scan(table, ScanRange.forward(new KeyRange(from, null)))) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        Bytes stored = cursor.value();
        if (bytes > 0 && bytes + stored.length() > Export.PAGE_BYTES) {
          return new Export.Entries(entries, key, bytes);
        }
        bytes += key.length() + stored.length();
        ValueHeader header = ValueHeader.decode(table.name(), key, stored);
        if (header.expiresAtMillis() != TOMBSTONE) {
          boolean isNew = HybridLogicalClock.millis(header.timestamp()) >= sinceMillis;
          entries.add(new Export.Scanned(key, ValueHeader.checksum(stored), isNew ? stored : null));
        }
      }
    }
    return new Export.Entries(entries, null, bytes);
  }

  /** Advances a store's clock so that all later writes are stamped after {@code millis}. */
  public static void advance(HybridLogicalClock stamps, long millis) {
    stamps.observe(timeAfter(stamps, millis, 0));
  }

  /**
   * Returns the first hybrid time after {@code millis}, to which the clock may be advanced.
   *
   * @param reachedMillis a time that other clocks of the same store are known to have reached
   * @throws KvException CONDITION_FAILED if {@code millis} is so far ahead that entries would
   *     expire early
   */
  public static long timeAfter(HybridLogicalClock stamps, long millis, long reachedMillis) {
    long now = Math.max(reachedMillis, HybridLogicalClock.millis(stamps.now()));
    if (millis < 0 || millis - now > MAX_SKEW_MILLIS) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "clocks are more than a minute apart (%s and %s); synchronize the clocks of the nodes"
              .formatted(Instant.ofEpochMilli(millis), Instant.ofEpochMilli(now)));
    }
    return HybridLogicalClock.at(millis + 1);
  }
}
