package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A memory mapping through which a file can be overwritten without a system call. It stays valid
 * after the file is closed or renamed, until it is garbage collected. Threads may use it
 * concurrently for ranges that do not overlap.
 *
 * <p>A mapping cannot allocate disk space safely, so the caller must first fill a range with zeros
 * by {@link StorageFile#write}, which reports a full disk. Stored data is as durable as written
 * data: it survives a process crash, and a power loss after {@link StorageFile#sync}.
 */
public interface WritableMap {

  /** Returns a read-only view of the mapping, like {@link StorageFile#map}. */
  ByteBuffer view();

  /**
   * Takes the page faults for a range that holds zeros, so that a later {@link #store} has none.
   *
   * @return false if the operating system could not make the range writable
   */
  boolean prepare(int position, int length);

  /**
   * Copies the remaining bytes of {@code source} into a range that holds zeros. Does not change the
   * position of {@code source}.
   *
   * @return false if the operating system rejected the store, which may then be incomplete. The
   *     caller should use {@link StorageFile#write} instead, which reports the cause
   * @throws IOException if the store failed for a known cause
   */
  boolean store(ByteBuffer source, int position) throws IOException;
}
