package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.engine.EngineDisk;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.IoErrors;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;

/**
 * Admits writes so that deleting always frees space. Deletes are <em>essential</em>, and so are
 * writes to the tables that were registered with {@code StorageEngine.keepRoomFor}. Thread-safe.
 *
 * <p>A write that would use the engine's {@link Headroom} first compacts. If that frees nothing,
 * only an essential write proceeds, or a step toward freeing space that leaves half of the headroom
 * for deletes. Such a step is a change of expiry, or an exchange: a small write that deletes as
 * many entries as it creates.
 *
 * <p>Another program can still fill the disk. Essential writes then use the {@link SpaceReserve},
 * and other writes are rejected until it can be refilled. Compaction can then free only the
 * segments that need no copying.
 */
final class DiskSpaceGuard {
  /** A write stops compacting after this many rounds that gained no space. */
  private static final int MAX_FUTILE_ROUNDS = 4;

  private static final int MIN_MEASURE_INTERVAL_BYTES = 16 << 10;

  private final MmapOptions options;
  private final SegmentSet segments;
  private final SegmentLog log;
  private final SpaceReserve reserve;
  private final Compactor compactor;

  // The positions of the log up to which writes are admitted without measuring the disk.
  private volatile long admittedTo;
  private volatile long essentialAdmittedTo;

  private volatile boolean keepsHeadroom = true;

  DiskSpaceGuard(
      MmapOptions options,
      SegmentSet segments,
      SegmentLog log,
      SpaceReserve reserve,
      Compactor compactor) {
    this.options = options;
    this.segments = segments;
    this.log = log;
    this.reserve = reserve;
    this.compactor = compactor;
  }

  /** Lets writes use the headroom, because a replica must apply every committed entry. */
  void disableHeadroom() {
    keepsHeadroom = false;
  }

  /** Throws NO_SPACE if the write is not essential and would use the headroom for deletes. */
  void admit(RecordBuffer records) {
    long end = log.appended() + records.length();
    if (end <= admittedTo) {
      return;
    }
    boolean essential = !keepsHeadroom || records.isEssential();
    if (essential && end <= essentialAdmittedTo) {
      return;
    }
    try {
      Headroom headroom = measure();
      long mostBytes = headroom.usableBytes();
      int futileRounds = 0;
      while (headroom.usableBytes() - records.length() < headroom.bytesToLeave(essential)) {
        if (deleteIndexFile()) {
          headroom = measure();
        } else if (futileRounds < MAX_FUTILE_ROUNDS && compactor.reclaim()) {
          headroom = measure();
          futileRounds += headroom.usableBytes() > mostBytes ? 0 : 1;
          mostBytes = Math.max(mostBytes, headroom.usableBytes());
        } else if (essential || fits(records, headroom)) {
          return;
        } else {
          // Space may have become free although this thread ran no round: it has sealed segments,
          // which cuts off their unused blocks, and may have waited for another thread's round.
          headroom = measure();
          if (fits(records, headroom)) {
            return;
          }
          throw EngineDisk.noSpace(
              options.directory(),
              headroom.usableBytes(),
              headroom.bytesToLeave(false) + records.length());
        }
      }
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot measure the free disk space", e);
    }
  }

  /** Returns whether there is room for a write that is not essential. */
  private static boolean fits(RecordBuffer records, Headroom headroom) {
    return records.freesSpace()
        ? headroom.fitsInHalf(records.length())
        : headroom.surplusBytes() >= records.length();
  }

  /** Admits only a part of the free space, because compaction and other stores write too. */
  private Headroom measure() throws IOException {
    long position = log.appended();
    Headroom headroom = Headroom.measure(options, segments);
    log.rollAt(headroom.segmentBytes());
    admittedTo = position + allowance(headroom, false);
    essentialAdmittedTo =
        position
            + Math.max(
                Math.min(MIN_MEASURE_INTERVAL_BYTES, headroom.segmentBytes() / 16),
                allowance(headroom, true));
    return headroom;
  }

  private static long allowance(Headroom headroom, boolean essential) {
    return Math.min(
            headroom.segmentBytes(), headroom.usableBytes() - headroom.bytesToLeave(essential))
        / 4;
  }

  /** Throws NO_SPACE if the write is not essential and the reserve cannot be refilled. */
  void checkReserve(RecordBuffer records) {
    if (!reserve.isWhole() && !records.isEssential()) {
      onShortage();
      try {
        deleteIndexFile();
        if (!reserve.restore()) {
          throw KvException.notApplied(
              ErrorCode.NO_SPACE,
              "the disk is full and the remaining space is reserved for deletes;"
                  + " writes resume once space is freed");
        }
      } catch (IOException e) {
        throw IoErrors.notApplied("cannot refill the disk space reserve", e);
      }
    }
  }

  /**
   * Frees space for a rejected write, from the reserve only if it is essential; returns whether to
   * retry.
   */
  boolean releaseReserve(RecordBuffer records, KvException refusal) {
    boolean full =
        refusal.outcome() == Outcome.NOT_APPLIED && refusal.getCause() instanceof DiskFullException;
    if (full) {
      onShortage();
    }
    try {
      return full && (deleteIndexFile() || (records.isEssential() && reserve.releasePortion()));
    } catch (IOException e) {
      refusal.addSuppressed(e);
      return false;
    }
  }

  /** The saved index only speeds up recovery, so it gives way first. */
  private boolean deleteIndexFile() throws IOException {
    return IndexFile.delete(options.platform().files(), options.directory());
  }

  private void onShortage() {
    admittedTo = 0;
    essentialAdmittedTo = 0;
    compactor.scheduleIdleCheck();
  }
}
