package dev.quoin.kv.core.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * Adds up what the queries of one call collect, while they are still reading. They may run on
 * different threads. Thread-safe.
 */
public final class ReadTally implements AutoCloseable {
  private final WorkingMemory.Reservation reservation;
  private final long maxBytes;

  @GuardedBy("this")
  private long entries;

  @GuardedBy("this")
  private long bytes;

  /** Takes over a reservation. Several entries may have {@code maxBytes} in total. */
  public ReadTally(WorkingMemory.Reservation reservation, long maxBytes) {
    this.reservation = reservation;
    this.maxBytes = maxBytes;
  }

  /** Returns the meter of another query. Only the highest totals that it receives count. */
  public ReadMeter newMeter() {
    return new ReadMeter() {
      private int ownEntries;
      private long ownBytes;

      @Override
      public void collected(int entriesNow, long bytesNow) {
        synchronized (ReadTally.this) {
          int moreEntries = Math.max(0, entriesNow - ownEntries);
          long moreBytes = Math.max(0, bytesNow - ownBytes);
          ownEntries += moreEntries;
          ownBytes += moreBytes;
          add(moreEntries, moreBytes);
        }
      }
    };
  }

  @GuardedBy("this")
  private void add(int moreEntries, long moreBytes) {
    entries += moreEntries;
    bytes += moreBytes;
    checkSize(entries, bytes, maxBytes);
    reservation.growTo(bytes);
  }

  /** Throws TOO_LARGE if several entries exceed {@code maxBytes}. A single entry always fits. */
  public static void checkSize(long entries, long bytes, long maxBytes) {
    if (bytes > maxBytes && entries > 1) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "the requested entries exceed %s bytes in total; request fewer keys at a time"
              .formatted(maxBytes));
    }
  }

  /** Returns the memory. Queries that are still reading fail at their next entry. Idempotent. */
  @Override
  public void close() {
    reservation.close();
  }
}
