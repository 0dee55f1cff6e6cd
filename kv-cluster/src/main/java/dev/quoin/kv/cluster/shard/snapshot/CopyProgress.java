package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.spi.internal.Units;

/**
 * How far the copy of a replica has come.
 *
 * @param totalBytes an estimate, or 0 if there is none
 */
public record CopyProgress(long doneBytes, long totalBytes) {
  /** The progress before the first byte. */
  public static final CopyProgress NONE = new CopyProgress(0, 0);

  @Override
  public String toString() {
    return Units.size(doneBytes)
        + (totalBytes == 0 ? "" : " of about " + Units.size(Math.max(doneBytes, totalBytes)));
  }
}
