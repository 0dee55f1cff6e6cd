package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.UncheckedIOException;
import java.util.function.Predicate;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

/**
 * A codec that stores objects of any trusted class as JSON, for caches whose values have no single
 * type. Use {@link JsonCodec} for data that must outlive changes to its classes. Thread-safe.
 *
 * <p>An object is written field by field, with its class and a checksum of that class's fields:
 * {@code {"@class":"com.example.Book#5d1c07a2","title":"Emma"}}. It is rejected if the fields have
 * changed by the time it is read. Each value is read back when it is written, and is rejected if a
 * field that is not transient differs.
 *
 * <p>Jackson 3's annotations apply, except for {@code JsonTypeInfo} and {@code JsonFormat}. If a
 * value does not come back with them, it is written in a <i>plain</i> form, inside {@code
 * {"@plain":…}}. There only the annotations that omit a field apply, and an object that has no
 * constructor without parameters and no transient field is created without running one. A class
 * that has only Jackson 2's version of an annotation is rejected, as {@link JsonCodec} does.
 *
 * <p>Strings, numbers, dates, times, UUIDs, optionals and the common collections are always
 * trusted. An unmodifiable collection is read as a modifiable one with the same order.
 *
 * <p>The keys of a map must be strings, numbers, enums, records or similar values, all of one
 * class. An {@code EnumSet} or {@code EnumMap} can be stored only as a field.
 */
public final class PolymorphicJsonCodec implements Codec<Object> {
  /** Earlier releases find no class in such a value, so they reject it. */
  private static final Bytes PLAIN_START = Bytes.utf8("{\"@plain\":");

  private static final Bytes PLAIN_END = Bytes.utf8("}");

  private final JsonCodec<Object> annotated;
  private final JsonCodec<Object> plain;

  private PolymorphicJsonCodec(JsonMapper annotated, JsonMapper plain) {
    this.annotated = JsonCodec.ofObjects(Mappers.exact(annotated));
    this.plain = JsonCodec.ofObjects(Mappers.exact(plain));
  }

  /**
   * Returns a codec.
   *
   * @param trusted selects further classes. Anyone who can write to the store can run their
   *     constructors and setters.
   * @param setting the name of the setting that adds trusted classes, for error messages
   */
  public static PolymorphicJsonCodec of(
      ClassLoader loader, Predicate<Class<?>> trusted, String setting) {
    TrustedTypes types = new TrustedTypes(loader, trusted, setting);
    return new PolymorphicJsonCodec(
        mapper(loader, types)
            .annotationIntrospector(new Annotations(false))
            .addModule(Optionals.withoutPrimitives())
            .build(),
        mapper(loader, types)
            .annotationIntrospector(new Annotations(true))
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .addModule(new Allocation())
            .addModule(new PlainValues())
            .build());
  }

  private static JsonMapper.Builder mapper(ClassLoader loader, TrustedTypes types) {
    return StoredFormat.builder()
        .addModule(Optionals.module())
        .typeFactory(TypeFactory.createDefaultInstance().withClassLoader(loader))
        .changeDefaultVisibility(members ->
            members
                .withGetterVisibility(Visibility.NONE)
                .withIsGetterVisibility(Visibility.NONE)
                .withSetterVisibility(Visibility.NONE)
                .withFieldVisibility(Visibility.ANY))
        .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
        // As a string, NaN in a list of numbers would be read as one.
        .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
        .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
        .addModule(types.classReaders())
        .setDefaultTyping(new TypeIds.Builder(types));
  }

  /**
   * Serializes an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it holds an object that is not trusted, that
   *     Jackson cannot write or read, or that would come back changed
   */
  @Override
  public Bytes encode(Object value) {
    try {
      return checked(value, annotated.write(value));
    } catch (KvException first) {
      try {
        return checked(value, PLAIN_START.concat(plain.write(value)).concat(PLAIN_END));
      } catch (KvException second) {
        first.addSuppressed(second);
        throw first;
      }
    }
  }

  private Bytes checked(Object value, Bytes bytes) {
    RoundTrip.check(value, decode(bytes));
    return bytes;
  }

  /**
   * Deserializes an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the bytes are malformed, or name a class that
   *     is untrusted, missing or changed
   */
  @Override
  public Object decode(Bytes bytes) {
    try {
      return bytes.startsWith(PLAIN_START) && bytes.length() > PLAIN_START.length()
          ? plain.decode(bytes.slice(PLAIN_START.length(), bytes.length() - PLAIN_END.length()))
          : annotated.decode(bytes);
    } catch (UncheckedIOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "cannot read the value as JSON: " + e.getMessage(), e);
    }
  }

  /** Returns false. Use {@link dev.quoin.kv.TupleCodec} for keys. */
  @Override
  public boolean keepsOrder() {
    return false;
  }
}
