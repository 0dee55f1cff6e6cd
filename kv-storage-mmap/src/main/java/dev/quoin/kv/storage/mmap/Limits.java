package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;

/** The maximum key, value and batch sizes of this engine. */
final class Limits {
  static final EngineLimits ALL =
      new EngineLimits(
          RecordFormat.MAX_KEY,
          RecordFormat.MAX_VALUE,
          EngineLimits.GUARANTEED_BATCH_BYTES + (64 << 10));

  private Limits() {}
}
