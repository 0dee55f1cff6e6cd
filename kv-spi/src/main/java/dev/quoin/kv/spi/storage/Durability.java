package dev.quoin.kv.spi.storage;

/**
 * The failures that a write is guaranteed to survive once the call returns.
 *
 * <p>Every bundled engine treats {@link #NONE} like {@link #BUFFERED}. A sync fails if the
 * directory of the store was removed or replaced over a second ago.
 */
public enum Durability {
  /** No guarantee: the write may be lost if the process crashes. */
  NONE,
  /** The write has reached the operating system and survives a process crash or {@code kill -9}. */
  BUFFERED,
  /**
   * The write has been synced to the device and survives a power loss. Concurrent writers share one
   * sync (group commit).
   */
  SYNC
}
