package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A codec that stores objects of any trusted class as JSON, for caches whose values have no single
 * type. Use {@link JsonCodec} for data that must outlive changes to its classes. Thread-safe.
 *
 * <p>An object is written field by field, with its class and a checksum of that class's fields:
 * {@code {"@class":"com.example.Book#5d1c07a2","title":"Emma"}}. It is rejected if the fields have
 * changed by the time it is read. A class needs to be a record, or to have a constructor without
 * parameters or a {@code JsonCreator}. Jackson's annotations apply, except for {@code JsonTypeInfo}
 * and {@code JsonFormat}. Each value is read back when it is written, and is rejected if a field
 * that is not transient differs.
 *
 * <p>Strings, numbers, dates, times, UUIDs, optionals and the common collections are always
 * trusted. An unmodifiable collection is read as a modifiable one with the same order.
 */
public final class PolymorphicJsonCodec implements Codec<Object> {
  private final JsonCodec<Object> json;

  private PolymorphicJsonCodec(JsonCodec<Object> json) {
    this.json = json;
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
        JsonCodec.of(
            Object.class,
            JsonCodec.defaults()
                .addModule(Optionals.module())
                .typeFactory(TypeFactory.defaultInstance().withClassLoader(loader))
                .visibility(PropertyAccessor.GETTER, Visibility.NONE)
                .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                .visibility(PropertyAccessor.SETTER, Visibility.NONE)
                .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                // As a string, NaN in a list of numbers would be read as one.
                .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
                .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                .addModule(types.classReaders())
                .annotationIntrospector(new Annotations())
                .setDefaultTyping(new TypeIds.Builder(types))
                .build()));
  }

  /**
   * Serializes an object.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it holds an object that is not trusted, that
   *     Jackson cannot write or read, or that would come back changed
   */
  @Override
  public Bytes encode(Object value) {
    Bytes bytes = json.encode(value);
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
      return json.decode(bytes);
    } catch (UncheckedIOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "cannot read the value as JSON: " + e.getMessage(), e);
    }
  }

  /** Hides the annotations that would replace the checksum, or change a form that it cannot see. */
  private static final class Annotations extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> HIDDEN = Set.of(JsonTypeInfo.class, JsonFormat.class);

    @Override
    protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> type) {
      return HIDDEN.contains(type) ? null : super._findAnnotation(element, type);
    }
  }
}
