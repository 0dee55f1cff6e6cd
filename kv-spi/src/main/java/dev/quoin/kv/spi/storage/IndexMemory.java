package dev.quoin.kv.spi.storage;

/**
 * The heap that an engine needs for its keys.
 *
 * @param peakBytes the memory of the indexes, including the temporary copies that the engine makes
 * @param limitBytes the limit that was set for this engine, or {@link Long#MAX_VALUE} if none was
 */
public record IndexMemory(long peakBytes, long limitBytes) {
  /** The memory of an engine that keeps its indexes outside the heap. */
  public static final IndexMemory NONE = new IndexMemory(0, Long.MAX_VALUE);
}
