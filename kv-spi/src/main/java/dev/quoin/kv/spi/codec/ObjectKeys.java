package dev.quoin.kv.spi.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.serialization.CanonicalForm;
import dev.quoin.kv.spi.internal.serialization.TrustedSerialization;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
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
    if (key instanceof String text
        && text.length() < MAX_BYTES
        && TrustedSerialization.hasNoSurrogates(text)) {
      Bytes plain = Bytes.utf8("s" + text);
      if (plain.length() <= MAX_BYTES) {
        return plain;
      }
    } else if (key instanceof Long || key instanceof Integer) {
      return Bytes.utf8((key instanceof Long ? "l" : "i") + key);
    }
    return Bytes.utf8("#" + digest(key));
  }

  /** Returns the digest of an object as 43 characters of URL-safe Base64. */
  public static String digest(@Nullable Object key) {
    try {
      String form = new CanonicalForm().of(key);
      ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * form.length());
      chars.asCharBuffer().put(form);
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(chars.array()));
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot use the object as a key; use a string, a record or a serializable class: " + e,
          e);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
