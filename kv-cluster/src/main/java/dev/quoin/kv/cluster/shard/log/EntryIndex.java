package dev.quoin.kv.cluster.shard.log;

/**
 * Maps a group's consecutive log indices to positions in the physical log. A ring buffer that grows
 * at the end and shrinks at either end. Not thread-safe.
 */
final class EntryIndex {
  private static final int MIN_CAPACITY = 16;

  private long first;
  private int size;
  private int head;
  private long[] positions = new long[MIN_CAPACITY];

  /** The entry's term in the high 32 bits, and the record's length in the low 32 bits. */
  private long[] termsAndLengths = new long[MIN_CAPACITY];

  EntryIndex(long first) {
    this.first = first;
  }

  long first() {
    return first;
  }

  /** Returns the index that the next appended entry will have. */
  long next() {
    return first + size;
  }

  boolean contains(long index) {
    return index >= first && index < next();
  }

  long position(long index) {
    return positions[slot(index)];
  }

  int term(long index) {
    return (int) (termsAndLengths[slot(index)] >>> 32);
  }

  int bytes(long index) {
    return (int) termsAndLengths[slot(index)];
  }

  void add(long position, int term, int bytes) {
    if (size == positions.length) {
      resize(size * 2);
    }
    size++;
    long last = next() - 1;
    positions[slot(last)] = position;
    termsAndLengths[slot(last)] = (long) term << 32 | bytes;
  }

  void move(long index, long position) {
    positions[slot(index)] = position;
  }

  void truncateFrom(long index) {
    size = (int) (Math.max(first, Math.min(index, next())) - first);
  }

  /** Removes the entries before {@code index}. If none remain, {@code index} comes next. */
  void startAt(long index) {
    if (index >= next()) {
      first = index;
      size = 0;
      head = 0;
    } else if (index > first) {
      int removed = (int) (index - first);
      head = (head + removed) & (positions.length - 1);
      first = index;
      size -= removed;
    }
    if (positions.length > MIN_CAPACITY && size <= positions.length / 4) {
      resize(Math.max(MIN_CAPACITY, positions.length / 2));
    }
  }

  private int slot(long index) {
    return (head + (int) (index - first)) & (positions.length - 1);
  }

  private void resize(int capacity) {
    long[] newPositions = new long[capacity];
    long[] newTermsAndLengths = new long[capacity];
    for (int i = 0; i < size; i++) {
      newPositions[i] = positions[slot(first + i)];
      newTermsAndLengths[i] = termsAndLengths[slot(first + i)];
    }
    positions = newPositions;
    termsAndLengths = newTermsAndLengths;
    head = 0;
  }
}
