package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.EngineLimits;

/** The maximum key, value and batch sizes. */
final class Limits {
  /** LMDB's compile-time key size limit, which lets a 4 KiB page hold at least two nodes. */
  static final int KEY_BYTES = 511;

  private static final int VALUE_BYTES = 64 << 20;
  private static final long BATCH_BYTES = 128L << 20;

  static final EngineLimits ALL = new EngineLimits(KEY_BYTES, VALUE_BYTES, BATCH_BYTES);

  private Limits() {}
}
