package dev.quoin.kv.storage.mmap.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.storage.mmap.segment.Address;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the addresses of written records that have not yet been merged into the trees, in
 * write order. The producer holds the write lock, and the consumer holds the {@link Merger}'s lock.
 */
public final class Delta {
  /** Small, because each shard of a node keeps a chunk even while it is idle. */
  private static final int CHUNK = 512;

  private static final class Chunk {
    final long[] addresses = new long[CHUNK];
    volatile @Nullable Chunk next;
  }

  private Chunk last = new Chunk();
  private long appended;
  private final AtomicLong published = new AtomicLong();

  private Chunk first = last;
  private volatile long taken;

  /** The chunk at which {@link #peek} continues, and the position of its first address. */
  @GuardedBy("this")
  private Chunk peeked = last;

  @GuardedBy("this")
  private long peekedStart;

  /** Ensures that the next {@code count} appends allocate nothing. */
  public void makeRoom(int count) {
    Chunk chunk = last;
    for (long room = appended == 0 ? CHUNK : -appended & (CHUNK - 1); room < count; room += CHUNK) {
      chunk = after(chunk);
    }
  }

  private static Chunk after(Chunk chunk) {
    Chunk next = chunk.next;
    if (next == null) {
      next = new Chunk();
      chunk.next = next;
    }
    return next;
  }

  /**
   * Appends an address with check bits above it, because its record may be damaged by the time it
   * is merged.
   */
  public void append(long address, int table, long hash, boolean tombstone) {
    append(address | check(table, hash, tombstone));
  }

  /** Appends the address of a record that was verified and is about to be merged. */
  public void append(long address) {
    int at = (int) (appended % CHUNK);
    if (at == 0 && appended > 0) {
      last = after(last);
    }
    last.addresses[at] = address;
    appended++;
  }

  /** Returns the check bits of a record, which are never all zero. */
  static long check(int table, long hash, boolean tombstone) {
    return ((hash ^ table) << 2 | (tombstone ? 1 : 2)) << Address.BITS;
  }

  /** Makes the appended addresses visible to the consumer. Call only after a complete batch. */
  public void publish() {
    published.setRelease(appended);
  }

  /** Returns the number of addresses published so far. */
  public long published() {
    return published.get();
  }

  /** Returns the number of published addresses that have not been taken. */
  public long pending() {
    return Math.max(0, published() - taken);
  }

  /**
   * Removes and returns up to {@code max} addresses, with their check bits, that precede position
   * {@code until}.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // single consumer, under the merger's lock
  long[] take(long until, int max) {
    int count = (int) Math.min(until - taken, max);
    long[] addresses = new long[count];
    for (int i = 0; i < count; i++) {
      int at = (int) ((taken + i) % CHUNK);
      if (at == 0 && taken + i > 0) {
        Chunk next = first.next;
        if (next == null) {
          throw new IllegalStateException(
              "the delta ends at "
                  + (taken + i)
                  + ", but "
                  + published
                  + " addresses were published");
        }
        first = next;
      }
      addresses[i] = first.addresses[at];
    }
    taken = taken + count;
    return addresses;
  }

  /** Returns the published addresses in [from, to), whether or not they were taken. */
  synchronized long[] peek(long from, long to) {
    long[] addresses = new long[(int) (to - from)];
    Chunk chunk = peeked;
    long start = peekedStart;
    for (int i = 0; i < addresses.length; i++) {
      for (; from + i >= start + CHUNK; start += CHUNK) {
        chunk = Objects.requireNonNull(chunk.next);
      }
      addresses[i] = chunk.addresses[(int) (from + i - start)];
    }
    return addresses;
  }

  /** Releases the chunks before a published position, which {@link #peek} no longer needs. */
  synchronized void endPeeksBefore(long position) {
    for (; position > peekedStart + CHUNK; peekedStart += CHUNK) {
      peeked = Objects.requireNonNull(peeked.next);
    }
  }

  /** A saved position of the consumer. */
  static final class Mark {
    private final Chunk first;
    private final long taken;

    private Mark(Chunk first, long taken) {
      this.first = first;
      this.taken = taken;
    }
  }

  Mark mark() {
    return new Mark(first, taken);
  }

  /** Rewinds the consumer, so that the addresses taken since {@code mark} are taken again. */
  void reset(Mark mark) {
    first = mark.first;
    taken = mark.taken;
  }
}
