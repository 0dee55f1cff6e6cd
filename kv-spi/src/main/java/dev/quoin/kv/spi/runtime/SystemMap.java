package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * A writable mapping of a local file.
 *
 * <p>A store into allocated blocks can still fault, for example if the device fails or another
 * process truncates or clones the file. The JVM then skips the rest of the copy and throws only
 * later (see {@link MapFaults}), so the end of every store is read back before it counts.
 */
final class SystemMap implements WritableMap {

  /** The Linux file systems that overwrite in place, and whose fdatasync covers mapped pages. */
  private static final Set<String> IN_PLACE = Set.of("ext4", "xfs", "tmpfs");

  private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

  /** The smallest page size of the supported processors. */
  private static final int PAGE_BYTES = 4096;

  private final ByteBuffer map;

  SystemMap(ByteBuffer map) {
    this.map = map;
  }

  /** Returns whether overwriting part of this file is known to need no further disk space. */
  static boolean isSafeFor(Path file) {
    try {
      return IS_LINUX && IN_PLACE.contains(Files.getFileStore(file).type());
    } catch (IOException unknownFileSystem) {
      return false; // some containers have no mount table
    }
  }

  @Override
  public ByteBuffer view() {
    return map.asReadOnlyBuffer();
  }

  @Override
  public boolean prepare(int position, int length) {
    try {
      for (int at = position; at < position + length; at = (at & -PAGE_BYTES) + PAGE_BYTES) {
        map.put(at, (byte) 0);
      }
      MapFaults.surface();
      return true;
    } catch (InternalError fault) {
      return false;
    }
  }

  @Override
  public boolean store(ByteBuffer source, int position) {
    int from = source.position();
    // The copy runs forward, so it is complete if its last nonzero byte has arrived.
    int last = lastNonzero(source);
    if (last < from) {
      return true;
    }
    try {
      map.put(position, source, from, last + 1 - from);
      int shift = position - from;
      int word = last + 1 - Long.BYTES;
      // A faulting read yields arbitrary bytes, so compare as many as one read allows.
      if (word >= from
          ? map.getLong(word + shift) == bigEndian(source, word)
          : map.get(last + shift) == source.get(last)) {
        return true;
      }
      MapFaults.surface();
      return false;
    } catch (InternalError fault) {
      return false;
    }
  }

  /** Returns the index of the last nonzero byte that remains, or the index before the position. */
  private static int lastNonzero(ByteBuffer source) {
    int end = source.limit();
    while (end - Long.BYTES >= source.position() && source.getLong(end - Long.BYTES) == 0) {
      end -= Long.BYTES;
    }
    while (end > source.position() && source.get(end - 1) == 0) {
      end--;
    }
    return end - 1;
  }

  private static long bigEndian(ByteBuffer source, int at) {
    long word = source.getLong(at);
    return source.order() == ByteOrder.BIG_ENDIAN ? word : Long.reverseBytes(word);
  }
}
