package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps Java objects to short keys, so that equal objects have the same key in every process. The
 * mapping cannot be reversed.
 *
 * <p>A short string, a long and an int are stored as a letter followed by their text. Any other
 * object is stored as the SHA-256 digest of a canonical form of its contents. Its {@code equals}
 * method is not consulted, and its transient fields are ignored. So is a field that stores its hash
 * code, if the object holds an enum constant or a class, whose hash code differs between processes.
 */
public final class ObjectKeys {
  /** The maximum length of a key in bytes. */
  public static final int MAX_BYTES = 200;

  private ObjectKeys() {}

  /**
   * Returns the key of an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it holds anything other than serializable
   *     objects, records, lists, sets, maps and optionals
   */
  public static Bytes of(Object key) {
    return all(key).get(0);
  }

  /**
   * Returns the key of an object, followed by any others under which earlier releases stored it.
   * Only an object that stores its hash code in a field has others. Fails like {@link #of}.
   */
  public static List<Bytes> all(Object key) {
    if (key instanceof String text
        && text.length() < MAX_BYTES
        && TrustedSerialization.hasNoSurrogates(text)) {
      Bytes plain = Bytes.utf8("s" + text);
      if (plain.length() <= MAX_BYTES) {
        return List.of(plain);
      }
    } else if (key instanceof Long || key instanceof Integer) {
      return List.of(Bytes.utf8((key instanceof Long ? "l" : "i") + key));
    }
    return CanonicalForm.digests(key).stream().map(digest -> Bytes.utf8("#" + digest)).toList();
  }

  /** Returns the digest of an object as 43 characters of URL-safe Base64. */
  public static String digest(@Nullable Object key) {
    return CanonicalForm.digests(key).get(0);
  }
}
