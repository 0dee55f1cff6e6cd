package dev.quoin.kv.api.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * The cause of a codec's refusal of an object that it can encode, but would not read back whole. As
 * a key, such an object finds its entry by these bytes alone, so a typed keyspace still uses them.
 */
public final class LossyEncoding extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Bytes bytes;

  private LossyEncoding(Bytes bytes) {
    super("the encoding loses data", null, false, false);
    this.bytes = bytes;
  }

  /** Returns a failure with {@code INVALID_ARGUMENT} that has this cause. */
  public static KvException refusal(Bytes bytes, String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message, new LossyEncoding(bytes));
  }

  public Bytes bytes() {
    return bytes;
  }
}
