package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;
import org.jspecify.annotations.Nullable;

/**
 * The address and length of off-heap bytes. The memory is either a key or value returned by LMDB,
 * valid until the next call on the same transaction or cursor, or a scratch buffer that this object
 * owns for passing keys to LMDB.
 *
 * <p>Not thread-safe. Use only inside the gate, because nothing checks that the memory is still
 * mapped. Instances never leave this package; callers receive copies.
 */
final class NativeBytes {
  /** A pointer to address 0, so that jnr's offsets act as absolute addresses. */
  private static final Pointer MEMORY = Pointer.wrap(Runtime.getSystemRuntime(), 0L);

  /** Keeps the scratch buffer from being collected; null if LMDB owns the memory. */
  private final @Nullable Pointer owned;

  private long address;
  private int length;

  /** Creates an empty view for LMDB to point at a key or value. */
  NativeBytes() {
    owned = null;
  }

  /** Creates a scratch buffer of {@code capacity} bytes, which is freed on garbage collection. */
  NativeBytes(int capacity) {
    owned = Runtime.getSystemRuntime().getMemoryManager().allocateDirect(capacity, false);
    address = owned.address();
  }

  /** Reads eight bytes of LMDB's memory, in the machine's order. */
  static long longAt(long address) {
    return MEMORY.getLongLong(address);
  }

  long address() {
    return address;
  }

  int length() {
    return length;
  }

  /** Points this view at memory owned by LMDB. */
  void pointTo(long newAddress, int newLength) {
    address = newAddress;
    length = newLength;
  }

  /** Copies {@code size} bytes into the scratch buffer. The caller must ensure that they fit. */
  NativeBytes fill(Bytes source, int size) {
    MEMORY.put(address, UnsafeBytes.array(source), UnsafeBytes.offset(source), size);
    length = size;
    return this;
  }

  /** Writes {@code source} at offset {@code at} of the memory that LMDB reserved for a value. */
  void write(int at, Bytes source) {
    int size = source.length();
    if (at + size > length) {
      throw new IndexOutOfBoundsException(at + " + " + size + " (expected: <= " + length + ")");
    }
    if (size > 0) {
      MEMORY.put(address + at, UnsafeBytes.array(source), UnsafeBytes.offset(source), size);
    }
  }

  /** Copies the bytes into {@code target}, which must be large enough. */
  void copyTo(byte[] target, int at) {
    if (length > 0) {
      MEMORY.get(address, target, at, length);
    }
  }

  /** Returns a copy on the heap. */
  Bytes copy() {
    if (length == 0) {
      return Bytes.EMPTY;
    }
    byte[] copy = new byte[length];
    MEMORY.get(address, copy, 0, length);
    return UnsafeBytes.wrap(copy);
  }
}
