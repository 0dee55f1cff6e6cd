package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;

/**
 * A reversible change of every stored value, such as encryption, which a {@link TransformingEngine}
 * applies. Keys stay as they are, because the engine must sort them. Implementations must be
 * thread-safe.
 */
public interface ValueTransform {
  /**
   * Returns the form in which a value is stored.
   *
   * @param table the name of the value's table, which is the same when the value is decoded
   * @param key the value's key, likewise
   * @throws Exception to fail the write with {@code INTERNAL}
   */
  Bytes encode(String table, Bytes key, Bytes value) throws Exception;

  /**
   * Reverses {@link #encode}.
   *
   * @throws Exception to fail the read with {@code DAMAGED}
   */
  Bytes decode(String table, Bytes key, Bytes stored) throws Exception;

  /** Returns the most bytes by which {@link #encode} lengthens a value. */
  int overheadBytes();
}
