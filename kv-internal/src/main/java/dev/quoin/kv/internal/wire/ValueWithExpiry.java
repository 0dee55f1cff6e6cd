package dev.quoin.kv.internal.wire;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Request;
import java.nio.ByteBuffer;

/**
 * What a scan {@linkplain Request.Scan#withExpiries with expiries} returns in place of a value.
 *
 * @param expiresAtMillis milliseconds since 1970, or 0 if the entry never expires
 */
public record ValueWithExpiry(Bytes value, long expiresAtMillis) {
  public Bytes encode() {
    return UnsafeBytes.wrap(
        ByteBuffer.allocate(value.length() + Long.BYTES)
            .put(UnsafeBytes.array(value), UnsafeBytes.offset(value), value.length())
            .putLong(expiresAtMillis)
            .array());
  }

  public static ValueWithExpiry decode(Bytes encoded) {
    int length = encoded.length() - Long.BYTES;
    return new ValueWithExpiry(
        encoded.slice(0, length),
        ByteBuffer.wrap(UnsafeBytes.array(encoded)).getLong(UnsafeBytes.offset(encoded) + length));
  }
}
