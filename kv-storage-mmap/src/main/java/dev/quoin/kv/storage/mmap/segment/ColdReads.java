package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.internal.engine.PageCache;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Limits a random read of uncached data to the pages of its records, if the stores are too large
 * for the {@link PageCache}. It does the same if they should fit but misses continue, because other
 * processes use that cache too.
 *
 * <p>A positional read fills the cache before the mapping is touched. Unlike a page fault, it reads
 * no window, and delays no safepoint of the JVM. Each one opens the file anew, which costs little
 * beside the disk's latency and keeps no file open for a sealed segment.
 *
 * <p>Checking whether a page is resident costs a system call, so reads are only sampled after a
 * long series of hits. Each engine has one instance. Its fields are heuristics, so races on them
 * are harmless.
 */
public final class ColdReads {
  /** One read in 1,024 is sampled. */
  private static final int SAMPLE_BITS = 10;

  /** One in 256, once the stores have been found too large. */
  private static final int SAMPLE_BITS_IF_TOO_LARGE = 8;

  /** Sampled misses to ignore if the stores fit. The resulting 5,000 page faults warm them. */
  private static final int TOLERATED_MISSES = 5;

  /** The consecutive hits that end the checks if the stores fit. */
  private static final int HITS_TO_WARM = 1_024;

  /** The same if they do not, where even a rare miss would evict a whole window of useful pages. */
  private static final int HITS_IF_TOO_LARGE = 65_536;

  private static final int PAGE_BYTES = 4 << 10;
  private static final int MAX_GUESS_BYTES = 3 * PAGE_BYTES;
  private static final int MAX_READ_BYTES = 128 << 10;

  private final FileStore files;

  /** Windows reports no page as resident. */
  private final boolean seesMisses;

  private int samples;
  private int tolerance = TOLERATED_MISSES;
  private int checksLeft;

  // What the last miss found out. Both are false before the first.
  private boolean isTooLarge;
  private boolean fits;

  /** The length of the last record. If the next is no longer, one read from the disk suffices. */
  private int guess;

  ColdReads(FileStore files) {
    this.files = files;
    this.seesMisses = files.canChangeMappedFiles();
    this.checksLeft = seesMisses ? HITS_TO_WARM : 0;
  }

  /** Returns whether the system reports which pages are in memory. */
  public boolean seesMisses() {
    return seesMisses;
  }

  /** Returns whether every read is being checked. */
  public boolean isChecking() {
    return checksLeft > 0;
  }

  /** Returns whether the stores did not fit in memory at the last miss. */
  public boolean isTooLarge() {
    return isTooLarge;
  }

  /** Returns whether the stores did fit in memory at the last miss. */
  public boolean fits() {
    return fits;
  }

  /** See {@link Segment#fetch(int, int, int)}. */
  void fetch(Segment segment, int first, int last, int valueBytes) {
    if ((checksLeft > 0 || (isSampled(last) && seesMisses))
        && segment.limit() - last >= RecordFormat.HEADER) {
      check(segment, first, last, valueBytes);
    }
  }

  /** Samples by hashing the offset, because a shared read counter would be contended. */
  private boolean isSampled(int offset) {
    int bits = isTooLarge ? SAMPLE_BITS_IF_TOO_LARGE : SAMPLE_BITS;
    return ((offset + samples) * 0x9E37_79B9) >>> (Integer.SIZE - bits) == 0;
  }

  private void check(Segment segment, int first, int last, int valueBytes) {
    samples++;
    int room = segment.limit() - last;
    int guessed = isTooLarge ? Math.min(guess, valueBytes) : 0;
    int middle = last + Math.clamp(guessed, RecordFormat.HEADER, room);
    boolean isHit = segment.isInMemory(first, middle);
    if (!isHit && !read(segment, first, middle)) {
      return;
    }
    long shape = segment.shapeAt(last);
    int length = RecordFormat.length(shape);
    guess = length <= MAX_GUESS_BYTES ? length : 0;
    int unwanted = Math.max(0, RecordFormat.valueLength(shape) - valueBytes);
    int end = last + Math.min(length - unwanted, room);
    int nextPage = (middle + PAGE_BYTES - 1) & -PAGE_BYTES;
    if (end > nextPage && !segment.isInMemory(nextPage, end)) {
      var _ = read(segment, nextPage, end);
    } else if (isHit && checksLeft > 0) {
      checksLeft--;
    } else if (isHit && samples % HITS_TO_WARM == 0) {
      tolerance = TOLERATED_MISSES; // so that rare misses do not accumulate
    }
  }

  /** Handles a miss. Returns false if it is left to a page fault. */
  private boolean read(Segment segment, int from, int to) {
    fits = PageCache.holdsAllStores();
    isTooLarge = !fits;
    if (fits && tolerance > 0) {
      tolerance--;
      checksLeft = 0;
      return false;
    }
    checksLeft = isTooLarge ? HITS_IF_TOO_LARGE : HITS_TO_WARM;
    ByteBuffer discarded = ByteBuffer.allocate(Math.min(to - from, MAX_READ_BYTES));
    try (StorageFile file = files.open(segment.path, OpenMode.READ)) {
      for (int at = from; at < to; at += discarded.limit()) {
        file.read(discarded.clear().limit(Math.min(to - at, discarded.capacity())), at);
      }
      return true;
    } catch (IOException e) {
      return false; // the mapping is still readable, or else its fault reports the failure
    }
  }
}
