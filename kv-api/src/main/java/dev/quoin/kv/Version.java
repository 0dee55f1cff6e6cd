package dev.quoin.kv;

/**
 * The version of an entry, which changes on every write of its key. Use it for conditional writes
 * such as {@link Keyspace#compareAndSet}.
 *
 * <p>Applications should treat versions as opaque and only compare them. Of two versions of the
 * same key, the greater one was written later. Comparing versions of different keys is meaningless.
 *
 * @param index the position of the write in its log; for implementations of this API only
 * @param ordinal the order of the write within that position; for implementations of this API only
 */
public record Version(long index, int ordinal) implements Comparable<Version> {
  @Override
  public int compareTo(Version other) {
    int byIndex = Long.compareUnsigned(index, other.index);
    return byIndex != 0 ? byIndex : Integer.compareUnsigned(ordinal, other.ordinal);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(index) + "." + Integer.toUnsignedString(ordinal);
  }
}
