package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * A codec for Java serialization that reads and writes only trusted classes, for integrations that
 * must store arbitrary objects, such as caches and sessions. Thread-safe.
 *
 * <p>The JDK's value, collection and exception classes, and Kotlin's collections and tuples, are
 * always trusted. Writing applies the same rule as reading, so that a missing pattern is reported
 * when an object is stored.
 *
 * <p>Unlike plain serialization, it keeps the fields that an object inherits from classes that are
 * not serializable, unless its class has a {@code writeObject} or {@code readResolve} method.
 *
 * <p>It refuses a value if such an inherited field holds something that cannot be stored, or if a
 * set or a map's key is hashed by that field. Make the field {@code transient}, or the superclass
 * {@code Serializable}. Loggers, and shared objects that the constructor assigns, need no change.
 *
 * <p>The first byte of a value gives its form: a UTF-8 string, a byte array, a long, or a
 * serialization stream.
 */
public final class SerializationCodec implements Codec<Object> {
  private final TrustedSerialization serialization;

  private SerializationCodec(TrustedSerialization serialization) {
    this.serialization = serialization;
  }

  /**
   * Returns a codec that also trusts the classes that match a pattern.
   *
   * @param patterns class patterns of {@link ObjectInputFilter.Config#createFilter}, such as {@code
   *     com.example.**}; the first match decides
   * @param setting the name of the setting that adds patterns, for error messages
   * @throws IllegalArgumentException if a pattern is malformed
   */
  public static SerializationCodec of(
      ClassLoader loader, Collection<String> patterns, String setting) {
    return new SerializationCodec(TrustedSerialization.of(loader, patterns, setting));
  }

  /**
   * Returns a codec for caches, which rejects a value if one of its classes has gained, lost or
   * changed a field since it was written. Java serialization would fill such a field with null or
   * zero in a record, and in a class that declares its {@code serialVersionUID}. The cause of the
   * failure is an {@link InvalidClassException}. Both codecs write the same bytes.
   */
  public SerializationCodec rejectingChangedClasses() {
    return rejectingChangedClasses(type -> true);
  }

  /** Like {@link #rejectingChangedClasses()}, but classes not selected follow Java's rules. */
  public SerializationCodec rejectingChangedClasses(Predicate<Class<?>> selected) {
    return new SerializationCodec(serialization.rejectingChangedClasses(selected));
  }

  /**
   * Serializes an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it holds an object that is not serializable or
   *     not trusted, or whose inherited fields cannot be restored. In the last case, the cause is
   *     an {@link InvalidClassException}.
   */
  @Override
  public Bytes encode(Object value) {
    return serialization.encode(value);
  }

  /**
   * Deserializes an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the bytes are malformed, or name a class that
   *     is untrusted, missing or incompatible
   */
  @Override
  public Object decode(Bytes bytes) {
    return serialization.decode(bytes);
  }

  /** Returns false. Use {@link dev.quoin.kv.TupleCodec} for keys. */
  @Override
  public boolean keepsOrder() {
    return false;
  }
}
