package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.LenientCursor;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.transport.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the entries that a keyspace, or one shard of it, must lose to stay within its capacity.
 *
 * <p>A put does not read the entry that it replaces, so the size of the keyspace is not known. The
 * evictor keeps an upper bound instead: the last measured size plus everything written since. When
 * the bound exceeds the capacity, a <i>pass</i> scans the keyspace twice. The first scan measures
 * it and records the ages of its entries, and the second picks the oldest ones that make up the
 * excess. Nothing is evicted on an estimate, and there is no stored count that a crash, a split or
 * a new leader could leave wrong.
 *
 * <p>A pass starts at once when the bound is a tenth above the capacity, so a written entry costs
 * at most about twenty scanned ones. A smaller excess waits for a pause.
 *
 * <p>{@link #step} and {@link #forget} must not run concurrently. The other methods are
 * thread-safe.
 */
public final class Evictor {
  /** The shortest pause before a pass that removes a small excess. */
  public static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /** The same pause, as a multiple of the duration of the last pass. */
  private static final int PAUSE_FACTOR = 10;

  /** The work of handling an entry, in addition to one unit for each of its bytes. */
  private static final int ENTRY_WORK = 256;

  private static final int STEP_WORK = 1 << 20;

  /** The ratio of scanning to writing at which a pass gains on the writers. */
  private static final int PACE = 32;

  /** An entry to delete, unless its version has changed. */
  public record Victim(Bytes key, Version version) {
    /** Deletes the entry if it still has the version, and returns whether it did. */
    public boolean removeFrom(WriteView view, int keyspace) {
      StoredEntry found = view.find(keyspace, key);
      if (found == null || !found.header().version().equals(version)) {
        return false;
      }
      view.remove(keyspace, key);
      return true;
    }
  }

  /** A number of entries, and the total size of their keys and values. */
  public record Size(long entries, long bytes) {
    /** An upper bound on any size. */
    public static final Size UNKNOWN = new Size(Long.MAX_VALUE / 4, Long.MAX_VALUE / 4);
  }

  private final Capacity capacity;
  private final Clock clock;

  // The bound is the base plus the writes since the last pass began.
  private volatile Size base;
  private final AtomicLong writtenEntries = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();

  private volatile @Nullable Pass pass;
  private volatile long pauseEndNanos;

  /** Creates an evictor for a keyspace that is no larger than {@code bound}. */
  public Evictor(Capacity capacity, Size bound, Clock clock) {
    this.capacity = capacity;
    this.base = bound;
    this.clock = clock;
    this.pauseEndNanos = clock.nanos();
  }

  /** Throws INVALID_ARGUMENT unless a keyspace with this name may have this capacity. */
  public static void check(String keyspace, Capacity capacity) {
    Arguments.checkKeyspace(keyspace);
    boolean isInternal = keyspace.equals(Leases.KEYSPACE) || keyspace.equals(Identity.ACCOUNTS);
    if (isInternal && !capacity.isUnlimited()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace %s cannot have a capacity, because locks and users are never evicted"
              .formatted(keyspace));
    }
  }

  public Capacity capacity() {
    return capacity;
  }

  /** Counts puts. Call it after the engine write, so that a pass either sees or counts them. */
  public void written(long entries, long bytes) {
    writtenEntries.addAndGet(entries);
    writtenBytes.addAndGet(bytes);
  }

  /** Returns an upper bound on the size of the keyspace. */
  public Size bound() {
    Size known = base;
    return new Size(known.entries + writtenEntries.get(), known.bytes + writtenBytes.get());
  }

  private boolean mayExceedBy(int tenths) {
    Size known = base;
    return known.entries + writtenEntries.get() - capacity.entries()
            > capacity.entries() / 10 * tenths
        || known.bytes + writtenBytes.get() - capacity.bytes() > capacity.bytes() / 10 * tenths;
  }

  /** Returns whether the keyspace may be above its capacity. */
  public boolean mayExceed() {
    return mayExceedBy(0);
  }

  /** Returns whether the excess may be too large to wait for a pause. */
  public boolean isUrgent() {
    return mayExceedBy(1);
  }

  /** Returns whether {@link #step} should be called now. */
  public boolean isDue() {
    return isInPass() || isUrgent() || (mayExceed() && clock.nanos() - pauseEndNanos >= 0);
  }

  /** Returns whether the writers outrun the steps. */
  public boolean isBehind() {
    Pass current = pass;
    return mayExceedBy(2)
        && (current == null
            || current.work < PACE * work(writtenEntries.get(), writtenBytes.get()));
  }

  public boolean isInPass() {
    return pass != null;
  }

  /** Returns whether a whole pass takes only a few steps. */
  public boolean isSmall() {
    Size size = bound();
    return size.entries < STEP_WORK && work(size.entries, size.bytes) <= 4L * STEP_WORK;
  }

  private static long work(long entries, long bytes) {
    return entries * ENTRY_WORK + bytes;
  }

  /** Discards what is known about the size. Call it if a step or the deletion of a victim fails. */
  public void forget() {
    pass = null;
    base = Size.UNKNOWN;
  }

  /**
   * Starts or continues a pass, and returns the entries to delete. May block on disk.
   *
   * @param keyspace null if the keyspace was never written
   * @param now the hybrid time that decides which entries have expired
   */
  public List<Victim> step(@Nullable KeyspaceReader keyspace, long now) {
    Pass current = pass;
    if (current == null) {
      current = new Pass();
      long entries = writtenEntries.getAndSet(0);
      long bytes = writtenBytes.getAndSet(0);
      base = new Size(base.entries + entries, base.bytes + bytes);
      pass = current;
    }
    List<Victim> victims = new ArrayList<>();
    if (keyspace == null || current.scan(keyspace, now, victims)) {
      base = new Size(current.entries, current.bytes);
      long end = clock.nanos();
      pauseEndNanos =
          end + Math.max(MIN_PAUSE.toNanos(), PAUSE_FACTOR * (end - current.startNanos));
      pass = null;
    }
    return victims;
  }

  /** The progress of the two scans. */
  private final class Pass {
    private final long startNanos = clock.nanos();
    private final AgeHistogram ages = new AgeHistogram();
    private KeyRange rest = KeyRange.all();

    /** Null during the first scan. */
    private AgeHistogram.@Nullable Oldest oldest;

    // What the first scan has counted, less the victims.
    private long entries;
    private long bytes;

    private volatile long work;

    /** Scans for one step, and returns whether the pass is complete. */
    boolean scan(KeyspaceReader keyspace, long now, List<Victim> victims) {
      long done = 0;
      Bytes next = null;
      try (LenientCursor cursor =
          new LenientCursor(keyspace.engine(), keyspace.table(), ScanRange.forward(rest))) {
        while (next == null && (oldest == null || isAboveCapacity()) && cursor.next()) {
          Bytes key = cursor.key();
          if (done >= STEP_WORK) {
            next = key;
          } else {
            long size = (long) key.length() + cursor.storedBytes();
            done += work(1, size);
            // A damaged entry is left for reads and verification to report.
            ValueHeader header = cursor.intactHeader();
            if (header != null && header.lease() == 0 && !header.isExpiredAt(now)) {
              visit(key, header, size - header.bytes(), victims);
            }
          }
        }
      }
      long total = work + done;
      work = total;
      rest = new KeyRange(next, null);
      if (next == null && oldest == null && isAboveCapacity()) {
        oldest = ages.oldest(entries - capacity.entries(), bytes - capacity.bytes());
        return false;
      }
      return next == null;
    }

    private boolean isAboveCapacity() {
      return entries > capacity.entries() || bytes > capacity.bytes();
    }

    private void visit(Bytes key, ValueHeader header, long size, List<Victim> victims) {
      // An entry that can never fit goes first, instead of after all older ones.
      long index = size > capacity.bytes() ? 0 : header.index();
      if (oldest == null) {
        ages.add(index, size);
        entries++;
        bytes += size;
      } else if (oldest.take(index, size)) {
        // The key may be a view of a large array.
        victims.add(new Victim(Bytes.copyOf(key.asByteBuffer()), header.version()));
        entries--;
        bytes -= size;
      }
    }
  }
}
