package dev.quoin.kv.api.internal;

/**
 * The cause of a codec's refusal of an object that it can encode, but would not read back whole. As
 * a key, such an object finds its entry by these bytes alone, so a typed keyspace still uses them.
 */
public final class LossyEncoding extends Exception {
  private static final long serialVersionUID = 1L;

  private final byte[] bytes;

  /** Takes ownership of the array. */
  public LossyEncoding(byte[] bytes) {
    super("the encoding loses data", null, false, false);
    this.bytes = bytes;
  }

  /** Returns the encoding, which the caller must not modify. */
  public byte[] bytes() {
    return bytes;
  }
}
