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
  /**
   * Parses the text that {@link #toString} returns, for example from a hidden field of a form.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the text is not a version
   */
  public static Version parse(String text) {
    int dot = text.indexOf('.');
    try {
      return new Version(
          Long.parseUnsignedLong(text.substring(0, Math.max(0, dot))),
          Integer.parseUnsignedInt(text.substring(dot + 1)));
    } catch (NumberFormatException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "version: \"" + text + "\" (expected: a form like 42.0)", e);
    }
  }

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
