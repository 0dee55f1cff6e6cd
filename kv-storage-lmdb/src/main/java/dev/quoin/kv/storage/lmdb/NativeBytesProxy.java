package dev.quoin.kv.storage.lmdb;

import java.util.Comparator;
import jnr.ffi.Pointer;
import org.lmdbjava.BufferProxy;

/**
 * An lmdbjava buffer proxy that passes {@link NativeBytes} to and from LMDB by address.
 *
 * <p>lmdbjava's built-in proxies are unsuitable. The two for {@code ByteBuffer} modify private JDK
 * fields and need {@code --add-opens}. The one for {@code byte[]} allocates native memory for every
 * key and value, and copies values that the caller never reads. This proxy needs no JVM flag and
 * copies only the bytes that the caller receives.
 */
final class NativeBytesProxy extends BufferProxy<NativeBytes> {
  static final NativeBytesProxy INSTANCE = new NativeBytesProxy();

  private static final Comparator<NativeBytes> BY_CONTENT = (a, b) -> a.copy().compareTo(b.copy());

  private NativeBytesProxy() {}

  @Override
  protected NativeBytes allocate() {
    return new NativeBytes();
  }

  @Override
  protected void deallocate(NativeBytes bytes) {
    // A view owns no memory.
  }

  @Override
  protected byte[] getBytes(NativeBytes bytes) {
    return bytes.copy().toByteArray();
  }

  /** Required by every Dbi, but called only by lmdbjava's iterator, which is not used here. */
  @Override
  protected Comparator<NativeBytes> getSignedComparator() {
    return BY_CONTENT;
  }

  @Override
  protected Comparator<NativeBytes> getUnsignedComparator() {
    return BY_CONTENT;
  }

  @Override
  protected Pointer in(NativeBytes bytes, Pointer value) {
    value.putLong(STRUCT_FIELD_OFFSET_SIZE, bytes.length());
    value.putAddress(STRUCT_FIELD_OFFSET_DATA, bytes.address());
    return value;
  }

  /** Passes only the size, for {@code MDB_RESERVE}; LMDB fills in the address. */
  @Override
  protected Pointer in(NativeBytes bytes, int size, Pointer value) {
    value.putLong(STRUCT_FIELD_OFFSET_SIZE, size);
    return value;
  }

  @Override
  protected NativeBytes out(NativeBytes bytes, Pointer value) {
    bytes.pointTo(
        value.getAddress(STRUCT_FIELD_OFFSET_DATA),
        Math.toIntExact(value.getLong(STRUCT_FIELD_OFFSET_SIZE)));
    return bytes;
  }
}
