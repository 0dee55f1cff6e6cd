package dev.quoin.kv.boot.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session as it is stored.
 *
 * @param maxInactiveMillis how long the session lasts without access; negative for no limit
 * @param principal the name of the user, or null if there is none
 * @param indexedUntilMillis when the session's entry in the index of principals expires, in
 *     milliseconds since 1970
 * @param attributes the encoded attributes
 */
record StoredSession(
    long createdMillis,
    long accessedMillis,
    long maxInactiveMillis,
    @Nullable String principal,
    long indexedUntilMillis,
    Map<String, Bytes> attributes) {
  private static final int FORMAT = 1;

  static StoredSession decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "session");
    in.format(FORMAT);
    long created = in.number();
    long accessed = in.number();
    long maxInactive = in.number();
    Bytes principal = in.optional("principal", in.remaining());
    long indexedUntil = in.number();
    Map<String, Bytes> attributes = new HashMap<>();
    while (in.remaining() > 0) {
      attributes.put(
          in.text("attribute name", in.remaining()), in.bytes("attribute", in.remaining()));
    }
    return new StoredSession(
        created,
        accessed,
        maxInactive,
        principal == null ? null : principal.toUtf8(),
        indexedUntil,
        attributes);
  }

  Bytes encode() {
    BinaryWriter out =
        new BinaryWriter()
            .octet(FORMAT)
            .number(createdMillis)
            .number(accessedMillis)
            .number(maxInactiveMillis)
            .optional(principal == null ? null : Bytes.utf8(principal))
            .number(indexedUntilMillis);
    attributes.forEach((name, value) -> out.text(name).bytes(value));
    return out.finish();
  }

  StoredSession indexedUntil(long millis) {
    return new StoredSession(
        createdMillis, accessedMillis, maxInactiveMillis, principal, millis, attributes);
  }
}
