package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Maps each key of one table, by its hash, to the address of its newest record.
 *
 * <p>The top bits of the hash select one of 1024 partitions. Each is an open-addressing array with
 * one long per entry: the next 17 bits of the hash (the tag) above a 47-bit address. The tag also
 * determines where probing starts, so a partition can grow without reading any key. Partitions grow
 * independently, which keeps the pause to a few microseconds. A matching tag is confirmed by
 * comparing the key in the segment, which a put may leave for later.
 *
 * <p>Writers must hold the write lock; readers take no lock. Until its partition is resized, an
 * entry is updated or marked as deleted in place and never shifted, so a concurrent probe cannot
 * miss it. A replaced array is never modified again. A reader that still uses it sees stale
 * addresses, and retries if one points to a retired segment.
 */
public final class HashIndex {
  private static final int PARTITIONS = 1 << KeyHash.PARTITION_BITS;
  private static final int TAG_BITS = KeyHash.TAG_BITS;
  private static final int MIN_SLOTS = 8;
  private static final long EMPTY = 0;

  /** Never a valid address, because it lies within a segment header. */
  private static final long DELETED = 1;

  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);
  private static final VarHandle PARTITION = MethodHandles.arrayElementVarHandle(long[][].class);

  private final SegmentSet segments;
  private final int table;
  private final long seed;
  private final long[] @Nullable [] partitions = new long[PARTITIONS][];
  private final int[] used = new int[PARTITIONS];
  private final int[] live = new int[PARTITIONS];
  private final int[] announced = new int[PARTITIONS];
  private final AtomicLong entryCount = new AtomicLong();
  private volatile long slotsTotal;

  /** Receives the removed entries while the index is being saved. Guarded by the write lock. */
  private @Nullable HashSnapshot snapshot;

  HashIndex(SegmentSet segments, int table, long seed) {
    this.segments = segments;
    this.table = table;
    this.seed = seed;
  }

  /**
   * Returns the address of a key's newest record, or 0 if the key is absent. Lock-free.
   *
   * @throws InternalError if a candidate record cannot be read from its mapping
   */
  public long find(long hash, byte[] key, int from, int length) {
    return find(hash, key, from, length, false);
  }

  /** Like {@link #find}, but throws DAMAGED instead of returning 0 for a corrupt key. */
  public long findChecked(long hash, byte[] key, int from, int length) {
    return find(hash, key, from, length, true);
  }

  private long find(long hash, byte[] key, int from, int length, boolean checked) {
    while (true) {
      long address = tryFind(hash, key, from, length, checked);
      if (address >= 0) {
        return address;
      }
      Thread.onSpinWait();
    }
  }

  /** Probes once. Returns -1 if a stale entry points to a retired segment. */
  private long tryFind(long hash, byte[] key, int from, int length, boolean checked) {
    long[] slots = slots(partition(hash));
    if (slots == null) {
      return 0;
    }
    long tag = tag(hash);
    int i = home(tag, slots.length);
    while (true) {
      long entry = (long) SLOT.getAcquire(slots, i);
      if (entry == EMPTY) {
        return 0;
      }
      if (entry >>> Address.BITS == tag && entry != DELETED) {
        long address = entry & Address.MASK;
        Segment segment = segments.at(address);
        if (segment == null) {
          return -1;
        }
        if (hasKey(segment, Address.offset(address), hash, key, from, length, checked)) {
          return address;
        }
      }
      i = i + 1 == slots.length ? 0 : i + 1;
    }
  }

  /**
   * Returns whether the record at {@code address} has this key. Throws DAMAGED for a corrupt key.
   */
  public boolean hasKey(long address, long hash, byte[] key, int from, int length) {
    return hasKey(
        Objects.requireNonNull(segments.at(address)),
        Address.offset(address),
        hash,
        key,
        from,
        length,
        true);
  }

  private boolean hasKey(
      Segment segment, int offset, long hash, byte[] key, int from, int length, boolean checked) {
    segment.fetch(offset, checked);
    if (segment.holds(offset, table, key, from, length)) {
      return true;
    }
    if (!segment.hasHash(offset, table, hash, seed)) {
      checkMismatch(segment, offset, checked);
    }
    return false;
  }

  /**
   * Returns the address of the only entry that may be for this hash, 0 if there is no such entry,
   * or -1 if there are several. Lock-free, and reads no record.
   */
  public long soleCandidate(long hash) {
    long[] slots = slots(partition(hash));
    if (slots == null) {
      return 0;
    }
    long tag = tag(hash);
    long found = 0;
    for (int i = home(tag, slots.length); ; i = i + 1 == slots.length ? 0 : i + 1) {
      long entry = (long) SLOT.getAcquire(slots, i);
      if (entry == EMPTY) {
        return found;
      }
      if (entry >>> Address.BITS == tag && entry != DELETED) {
        found = found == 0 ? entry & Address.MASK : -1;
      }
    }
  }

  /** Returns whether the index leads from this key straight to {@code address}. Lock-free. */
  public boolean confirms(long address, byte[] key, int from, int length) {
    return soleCandidate(KeyHash.of(key, from, length, seed)) == address;
  }

  /** Loads the slot where a lookup starts into the CPU cache. The result has no meaning. */
  public long touch(long hash) {
    long[] slots = slots(partition(hash));
    return slots == null ? 0 : (long) SLOT.getOpaque(slots, home(tag(hash), slots.length));
  }

  private static void checkMismatch(Segment segment, int offset, boolean checked) {
    MapFaults.surface();
    if (checked) {
      segment.read(offset);
    }
  }

  /**
   * Points a key at {@code address} instead of {@code previous}, the result of {@link #find}.
   * Requires the write lock.
   */
  public void put(long hash, long address, long previous) {
    if (previous != 0) {
      replace(hash, previous, entry(hash, address));
    } else {
      insert(hash, address);
    }
  }

  /** Removes the key whose address is {@code previous}. Requires the write lock. */
  public void remove(long hash, long previous) {
    replace(hash, previous, DELETED);
    live[partition(hash)]--;
    count(-1);
  }

  private void replace(long hash, long previous, long entry) {
    SLOT.setRelease(slotsOf(hash), slotOf(hash, previous), entry);
    if (snapshot != null) {
      snapshot.keep(partition(hash), entry(hash, previous));
    }
  }

  /** Returns whether an entry with this hash points to {@code address}. Requires the write lock. */
  public boolean pointsTo(long hash, long address) {
    return slots(partition(hash)) != null && slotOf(hash, address) >= 0;
  }

  /** Removes all entries. Safe with concurrent readers; requires the write lock. */
  public void clear() {
    for (int p = 0; p < PARTITIONS; p++) {
      PARTITION.setRelease(partitions, p, null);
      used[p] = 0;
      live[p] = 0;
    }
    entryCount.set(0);
    slotsTotal = 0;
  }

  public long seed() {
    return seed;
  }

  public long entries() {
    return entryCount.get();
  }

  public long bytes() {
    return slotsTotal * Long.BYTES + PARTITIONS * 20L;
  }

  public interface Visitor {
    void entry(int partition, long entry);
  }

  /** Visits all entries, partition by partition. Must not run concurrently with a writer. */
  public void forEach(Visitor visitor) {
    for (int p = 0; p < PARTITIONS; p++) {
      long[] slots = slots(p);
      if (slots != null) {
        for (long entry : slots) {
          if (entry != EMPTY && entry != DELETED) {
            visitor.entry(p, entry);
          }
        }
      }
    }
  }

  static int partitions() {
    return PARTITIONS;
  }

  /** Returns the number of entries in each partition. Requires the write lock. */
  int[] counts() {
    return live.clone();
  }

  /** Returns the slots of a partition, which the caller may read while it holds the write lock. */
  long[] slotsAt(int partition) {
    return Objects.requireNonNullElse(slots(partition), new long[0]);
  }

  /** Moves the entries among the first {@code size} copied slots to the front, and counts them. */
  static int pack(long[] slots, int size) {
    int entries = 0;
    for (int i = 0; i < size; i++) {
      long slot = slots[i];
      slots[entries] = slot;
      // Adds 1 unless the slot is EMPTY or DELETED. A branch would be mispredicted half the time.
      entries += (int) (-(slot >>> 1) >>> 63);
    }
    return entries;
  }

  /** Requires the write lock. */
  void reportRemovalsTo(@Nullable HashSnapshot newSnapshot) {
    snapshot = newSnapshot;
  }

  /** Fills an empty partition with saved entries. */
  void restore(int partition, long[] entries) {
    long[] slots = new long[Math.max(MIN_SLOTS, entries.length * 2)];
    for (long entry : entries) {
      fill(slots, entry);
    }

    used[partition] = entries.length;
    live[partition] = entries.length;
    PARTITION.setRelease(partitions, partition, slots);
    grew(slots.length);
    count(entries.length);
  }

  /** Announces an insert to {@link #makeRoom}. Requires the write lock. */
  public void announce(long hash) {
    announced[partition(hash)]++;
  }

  /**
   * Grows the partition of a hash so that its announced inserts allocate nothing. Requires the
   * write lock.
   */
  public void makeRoom(long hash) {
    int p = partition(hash);
    int inserts = announced[p];
    announced[p] = 0;
    grow(p, inserts);
  }

  private void grow(int p, int inserts) {
    if (inserts > 0 && !hasRoom(p, inserts)) {
      resize(p, live[p] + inserts);
    }
  }

  /** Shrinks the partition of a hash if it is mostly empty. Requires the write lock. */
  public void shrink(long hash) {
    int p = partition(hash);
    long[] slots = slots(p);
    if (slots != null && slots.length > Math.max(2 * MIN_SLOTS, 4L * live[p])) {
      resize(p, live[p]);
    }
  }

  /** Frees the partition of a hash if it has no entries. Requires the write lock. */
  public void freeIfEmpty(long hash) {
    int p = partition(hash);
    long[] slots = slots(p);
    if (slots != null && live[p] == 0) {
      PARTITION.setRelease(partitions, p, null);
      used[p] = 0;
      grew(-slots.length);
    }
  }

  private boolean hasRoom(int p, int inserts) {
    long[] slots = slots(p);
    return slots != null && (used[p] + inserts) * 4L <= slots.length * 3L;
  }

  private void insert(long hash, long address) {
    int p = partition(hash);
    grow(p, 1);
    place(p, entry(hash, address));
  }

  private void place(int p, long entry) {
    long[] slots = slots(p);
    if (slots == null) {
      throw new IllegalStateException("hash index partition " + p + " is not allocated");
    }
    int i = home(entry >>> Address.BITS, slots.length);
    while (slots[i] != EMPTY && slots[i] != DELETED) {
      i = i + 1 == slots.length ? 0 : i + 1;
    }
    if (slots[i] == EMPTY) {
      used[p]++;
    }
    live[p]++;
    SLOT.setRelease(slots, i, entry);
    count(1);
  }

  /** Memory per key in a freshly sized partition, which is half full. */
  static final int BYTES_PER_KEY = 2 * Long.BYTES;

  private void resize(int p, int expected) {
    long[] old = slots(p);
    long[] next = new long[Math.max(MIN_SLOTS, expected * 2)];
    int kept = 0;
    if (old != null) {
      for (long entry : old) {
        if (entry != EMPTY && entry != DELETED) {
          fill(next, entry);
          kept++;
        }
      }
    }
    used[p] = kept;
    PARTITION.setRelease(partitions, p, next);
    grew(next.length - (old == null ? 0 : old.length));
  }

  /** Inserts an entry into an array that is not yet visible to readers. */
  private static void fill(long[] slots, long entry) {
    int i = home(entry >>> Address.BITS, slots.length);
    while (slots[i] != EMPTY) {
      i = i + 1 == slots.length ? 0 : i + 1;
    }
    slots[i] = entry;
  }

  private int slotOf(long hash, long address) {
    long[] slots = slotsOf(hash);
    long wanted = entry(hash, address);
    int i = home(tag(hash), slots.length);
    while (slots[i] != wanted) {
      if (slots[i] == EMPTY) {
        return -1;
      }
      i = i + 1 == slots.length ? 0 : i + 1;
    }
    return i;
  }

  private void count(int more) {
    entryCount.setRelease(entries() + more);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // single writer, under the write lock
  private void grew(long slots) {
    slotsTotal += slots;
  }

  private long @Nullable [] slots(int partition) {
    return (long[]) PARTITION.getAcquire(partitions, partition);
  }

  private long[] slotsOf(long hash) {
    long[] slots = slots(partition(hash));
    if (slots == null) {
      throw new IllegalStateException(
          "the hash index has no entry with hash " + Long.toHexString(hash));
    }
    return slots;
  }

  private static int partition(long hash) {
    return (int) (hash >>> (64 - KeyHash.PARTITION_BITS));
  }

  private static long tag(long hash) {
    return (hash >>> (64 - KeyHash.PARTITION_BITS - TAG_BITS)) & ((1L << TAG_BITS) - 1);
  }

  private static long entry(long hash, long address) {
    return (tag(hash) << Address.BITS) | address;
  }

  private static int home(long tag, int slots) {
    return (int) ((tag * slots) >>> TAG_BITS);
  }
}
