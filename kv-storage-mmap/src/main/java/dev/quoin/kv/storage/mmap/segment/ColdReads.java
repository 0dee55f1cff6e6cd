package dev.quoin.kv.storage.mmap.segment;

import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;

/**
 * Makes a random read of data that is not in memory fetch its own pages only. A page fault reads
 * the device's whole read-ahead window, often hundreds of KiB. That warms the cache fast if the
 * data fits into memory, and evicts what is needed if it does not. Java cannot advise random
 * access, but {@link MappedByteBuffer#load} asks for exactly the pages of a slice.
 *
 * <p>Asking whether a page is in memory is a system call, so only a sample of the reads ask until
 * misses keep coming. One for each engine. Its fields are hints, and races on them are harmless.
 */
final class ColdReads {
  /** One read in 1,024 is sampled. */
  private static final int SAMPLE_BITS = 10;

  /** About 4,000 faults are left to the kernel, which is enough to warm a small store. */
  private static final int TOLERATED_MISSES = 4;

  /** After this many hits in a row, asking costs more than the faults it avoids. */
  private static final int HITS_TO_WARM = 1_024;

  private int samples;
  private int tolerance = TOLERATED_MISSES;
  private int checksLeft;

  /** Call before a record is read at random; {@code limit} is where the records end. */
  void fetch(ByteBuffer map, int offset, int limit, boolean withValue) {
    if ((checksLeft > 0 || isSampled(offset))
        && map instanceof MappedByteBuffer mapped
        && limit - offset >= RecordFormat.HEADER) {
      check(mapped, offset, limit, withValue);
    }
  }

  /** Counting reads would make all readers write to one cache line. */
  private boolean isSampled(int offset) {
    return ((offset + samples) * 0x9E37_79B9) >>> (Integer.SIZE - SAMPLE_BITS) == 0;
  }

  private void check(MappedByteBuffer map, int offset, int limit, boolean withValue) {
    samples++;
    boolean missed = load(map.slice(offset, RecordFormat.HEADER));
    long shape = map.getLong(offset + 16);
    int length =
        withValue
            ? RecordFormat.length(shape)
            : RecordFormat.HEADER + RecordFormat.keyLength(shape);
    missed |= load(map.slice(offset, Math.min(length, limit - offset)));
    if (!missed && checksLeft > 0) {
      checksLeft--;
    } else if (!missed) {
      // Rare misses must not add up over the life of the engine.
      tolerance = samples % HITS_TO_WARM == 0 ? TOLERATED_MISSES : tolerance;
    } else if (tolerance > 0) {
      tolerance--;
    } else {
      checksLeft = HITS_TO_WARM;
    }
  }

  /** Returns whether anything had to be read. */
  private static boolean load(MappedByteBuffer part) {
    if (part.isLoaded()) {
      return false;
    }
    part.load();
    return true;
  }
}
