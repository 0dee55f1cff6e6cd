package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;

/**
 * The size limits of an engine. A write that exceeds one fails with {@code TOO_LARGE} and changes
 * nothing.
 *
 * @param keyBytes the maximum key length; at least {@link #GUARANTEED_KEY_BYTES}
 * @param valueBytes the maximum value length, head and body together; at least {@link
 *     #GUARANTEED_VALUE_BYTES}
 * @param batchBytes the maximum total size of a batch's keys and values; at least {@link
 *     #GUARANTEED_BATCH_BYTES} and {@code valueBytes}
 */
public record EngineLimits(int keyBytes, int valueBytes, long batchBytes) {
  /** The key length that every engine must support. It fits LMDB's limit with Quoin's prefix. */
  public static final int GUARANTEED_KEY_BYTES = 480;

  /** The value length that every engine must support: 16 MiB of user data plus a header. */
  public static final int GUARANTEED_VALUE_BYTES = (16 << 20) + 64;

  /** The total size of keys and values in a batch that every engine must support. */
  public static final long GUARANTEED_BATCH_BYTES = 32L << 20;

  /**
   * The number of tables that an engine must support as a {@linkplain StorageEngine#markAsReplica
   * replica}.
   */
  public static final int GUARANTEED_TABLES = 4096;

  /** Returns whether keys of 4 KiB fit. Otherwise, keyspaces cannot raise their key limit. */
  public boolean holdsLongKeys() {
    return keyBytes >= SizeLimits.MAX.keyBytes();
  }

  /**
   * Checks the length of a key.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it is empty, or {@code TOO_LARGE}
   */
  public void checkKey(Bytes key) {
    if (key.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "key is empty (expected: 1 to " + keyBytes + " bytes)");
    }
    check("key", key.length(), keyBytes);
  }

  /**
   * Checks the combined length of a value's head and body, and returns it.
   *
   * @throws KvException {@code TOO_LARGE} if it exceeds the limit
   */
  public int checkValue(Bytes head, Bytes body) {
    long length = (long) head.length() + body.length();
    check("value", length, valueBytes);
    return (int) length;
  }

  /**
   * Checks the total size of a batch's keys and values.
   *
   * @throws KvException {@code TOO_LARGE} if it exceeds the limit
   */
  public void checkBatch(long bytes) {
    check("batch", bytes, batchBytes);
  }

  private static void check(String what, long bytes, long max) {
    if (bytes > max) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE, "%s: %s bytes (expected: <= %s)".formatted(what, bytes, max));
    }
  }
}
