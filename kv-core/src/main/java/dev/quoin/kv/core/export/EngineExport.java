package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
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
      TableReader reader, Table table, @Nullable Bytes from, long sinceMillis) {
    List<Export.Scanned> entries = new ArrayList<>();
    long[] bytes = new long[1];
    Bytes next =
        reader.read(
            table,
            from,
            row -> {
              Bytes stored = row.stored();
              if (bytes[0] > 0 && bytes[0] + stored.length() > Export.PAGE_BYTES) {
                return false;
              }
              bytes[0] += row.key().length() + stored.length();
              ValueHeader header = row.header();
              if (header.expiresAtMillis() != TOMBSTONE) {
                boolean isNew = HybridLogicalClock.millis(header.timestamp()) >= sinceMillis;
                entries.add(
                    new Export.Scanned(
                        row.key(), ValueHeader.checksum(stored), isNew ? stored : null));
              }
              return true;
            });
    return new Export.Entries(entries, next, bytes[0]);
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
