package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.storage.mmap.segment.Failures;
import java.io.IOException;

/**
 * Admits writes while the disk is full. Deletes and writes to essential tables may use the {@link
 * SpaceReserve}. Once any of it has been used, every other write first tries to refill it, and is
 * rejected if there is not enough free space.
 */
final class SpaceGuard {
  private final SpaceReserve reserve;
  private final Runnable onShortage;

  /** {@code onShortage} asks compaction to free space, and may be called frequently. */
  SpaceGuard(SpaceReserve reserve, Runnable onShortage) {
    this.reserve = reserve;
    this.onShortage = onShortage;
  }

  /** Throws NO_SPACE if the write is not essential and the reserve cannot be refilled. */
  void check(RecordBuffer records) {
    if (!reserve.isWhole() && !records.isEssential()) {
      onShortage.run();
      try {
        if (!reserve.restore()) {
          throw KvException.notApplied(
              ErrorCode.NO_SPACE,
              "the disk is full and the remaining space is reserved for deletes;"
                  + " writes resume once space is freed");
        }
      } catch (IOException e) {
        throw Failures.notApplied("cannot refill the disk space reserve", e);
      }
    }
  }

  /** Releases reserved space for a rejected write if it is essential; returns whether to retry. */
  boolean releaseReserve(RecordBuffer records, KvException refusal) {
    boolean full =
        refusal.outcome() == Outcome.NOT_APPLIED && refusal.getCause() instanceof DiskFullException;
    if (full) {
      onShortage.run();
    }
    try {
      return full && records.isEssential() && reserve.giveWay();
    } catch (IOException e) {
      refusal.addSuppressed(e);
      return false;
    }
  }
}
