package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of an {@link ExpiryIndex} whose entry or lease was deleted, overwritten or
 * renewed. A write cannot remove them itself, because a put does not read the entry it replaces.
 *
 * <p>Like an incremental garbage collector, the search cycles through the index at a pace set by
 * allocation. Passing a live record costs credit, which is earned by records added to the index, by
 * stale records found, and by time. The search passes three live records for every two that are
 * added. It must outrun the writers, or it would trail the end of a queue forever. One pass thus
 * takes at most two additions per live record, which bounds the stale records.
 *
 * <p>Not thread-safe.
 */
public final class StaleRecords {
  /** The price of passing a live record. */
  private static final int LIVE_COST = 2;

  private static final int ADDED_REWARD = 3;

  /** Lets the search pay for itself wherever a fifth of the records are stale. */
  private static final int STALE_REWARD = 4 * LIVE_COST;

  /** The price of starting a pass, which on some engines must skip the last pass's tombstones. */
  private static final int PASS_COST = 32_768 * ADDED_REWARD;

  private static final int CREDIT_PER_PERIOD = 256 * LIVE_COST;

  /** The first pass is faster, because nothing is known about the writes before it. */
  private static final int FIRST_CREDIT_PER_PERIOD = 8_192 * LIVE_COST;

  /** Reads the entries of a store, including those of the index. */
  @FunctionalInterface
  public interface Entries {
    /** Returns an entry even if it has expired, or null if it or its keyspace is absent. */
    @Nullable StoredEntry stored(int keyspace, Bytes key);
  }

  private Bytes position = Bytes.EMPTY;
  private long credit;
  private boolean isFirstPass = true;
  private boolean isInFullPass;

  /** Reports that records were added to the index. */
  public void added(long records) {
    credit += ADDED_REWARD * records;
  }

  /** Reports that an {@link ExpirySweep#PERIOD} has passed. */
  public void tick() {
    credit = Math.max(credit, isFirstPass ? FIRST_CREDIT_PER_PERIOD : CREDIT_PER_PERIOD);
  }

  /** Makes {@link #next} examine every record from the first, whatever that costs. */
  public void beginFullPass() {
    position = Bytes.EMPTY;
    isInFullPass = true;
  }

  /** Returns whether the pass that {@link #beginFullPass} began has records left. */
  public boolean isInFullPass() {
    return isInFullPass;
  }

  /** Returns whether {@link #next} would examine records. */
  public boolean hasWork() {
    return credit > 0 || isInFullPass;
  }

  /**
   * Examines up to {@code limit} records that are not due yet, and returns the stale ones. If
   * writes run concurrently, the caller must lock them out and repeat {@link #isStale}.
   *
   * @param now the current time in milliseconds since 1970
   */
  public List<Bytes> next(StorageEngine engine, Table index, Entries entries, long now, int limit) {
    if (!hasWork()) {
      return List.of();
    }
    List<Bytes> stale = new ArrayList<>();
    Bytes notDue = ExpiryIndex.bound(now + 1);
    Bytes from = position.compareTo(notDue) < 0 ? notDue : KeyRange.after(position);
    ScanRange rest = ScanRange.forward(new KeyRange(from, null)).withoutValues();
    try (Cursor cursor = engine.scan(index, rest)) {
      for (int examined = 0; examined < limit && hasWork(); examined++) {
        if (!cursor.next()) {
          position = Bytes.EMPTY;
          credit = -PASS_COST;
          isFirstPass = false;
          isInFullPass = false;
          break;
        }
        position = cursor.key();
        if (isIntactAndStale(position, entries, now)) {
          stale.add(position);
          credit += STALE_REWARD;
        } else {
          credit -= LIVE_COST;
        }
      }
    }
    return stale;
  }

  /** Skips damage, which reads and verification report. */
  private static boolean isIntactAndStale(Bytes record, Entries entries, long now) {
    try {
      return isStale(record, entries, now);
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return false;
    }
  }

  /** Returns whether no sweep will need a record, at {@code now} in milliseconds since 1970. */
  public static boolean isStale(Bytes record, Entries entries, long now) {
    ExpiryIndex.Place place = target(record, entries);
    if (place == null) {
      return false;
    }
    StoredEntry target = entries.stored(place.keyspace(), place.key());
    if (target == null) {
      return true;
    } else if (!ExpiryIndex.isTimed(record)) {
      return target.header().lease() != LeaseIndex.ownerOf(record);
    }
    long end;
    if (place.keyspace() == ExpiryIndex.KEYSPACE) {
      end = LeaseIndex.endMillis(target);
    } else if (target.header().lease() != 0) {
      Bytes lease = LeaseIndex.key(place.keyspace(), target.header().lease());
      return LeaseIndex.endMillis(entries.stored(ExpiryIndex.KEYSPACE, lease)) > now;
    } else {
      end = target.header().expiresAtMillis();
    }
    // A record that was written after the end has the time of its write instead of a rounded end.
    long written = HybridLogicalClock.millis(target.header().timestamp());
    return end == ValueHeader.NEVER
        || (end > Math.max(now, written) && !ExpiryIndex.isRoundedFrom(record, end));
  }

  /** Returns the entry or lease that a record points to, or null if it holds a lease or token. */
  public static ExpiryIndex.@Nullable Place target(Bytes record, Entries entries) {
    // Only a record with a cut key has a value.
    StoredEntry stored =
        record.length() < EngineLimits.GUARANTEED_KEY_BYTES
            ? null
            : entries.stored(ExpiryIndex.KEYSPACE, record);
    Bytes value = stored == null ? Bytes.EMPTY : stored.value();
    return ExpiryIndex.isTimed(record)
        ? ExpiryIndex.place(record, value)
        : LeaseIndex.entryOf(record, value);
  }
}
