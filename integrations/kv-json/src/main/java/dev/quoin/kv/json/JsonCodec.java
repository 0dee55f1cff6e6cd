package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.api.internal.LossyEncoding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * A codec that stores objects as UTF-8 JSON, using Jackson: {@code keyspace.typed(Codec.utf8(),
 * JsonCodec.of(User.class))}. Thread-safe.
 *
 * <p>By default, records and beans are written property by property, and {@code java.time} values
 * as ISO-8601 text. Classes may evolve: an unknown JSON property is ignored, and a missing one is
 * read as null, 0 or false. To change this behavior, pass a mapper that you build with {@link
 * #mapperBuilder}. An update of a table's row {@linkplain #rewrite keeps} the unknown properties.
 *
 * <p>The annotations of Jackson 3 apply, and those of {@code com.fasterxml.jackson.annotation}. An
 * annotation of Jackson 2's {@code databind} package needs Jackson 3's of the same name beside it,
 * or in a mix-in. Otherwise {@code of} fails with {@link ErrorCode#INVALID_ARGUMENT}, or, for a
 * class that the declared types do not show, the call that meets it. A property or constant that
 * {@code JsonNaming} or {@code EnumNaming} renames is also read under its Java name.
 *
 * @param <T> the type of the objects
 */
public final class JsonCodec<T> implements Codec<T> {
  private static final Logger LOG = System.getLogger(JsonCodec.class.getName());

  /**
   * How often a comparison decodes the encodings again before it calls a property wrong. A property
   * that varies by chance looks wrong in one such round with a probability of at most 1 in 4, and
   * thus in all 24 with less than 1 in 10^14.
   */
  static final int CONFIRMATIONS = 24;

  /** Kept for each class, because an application may create a codec for each call. */
  private static final ClassValue<AtomicBoolean> HAS_WARNED =
      new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
          return new AtomicBoolean();
        }
      };

  private final JavaType type;
  private final ObjectMapper mapper;
  private final ObjectWriter writer;
  private final WholeReader<T> reader;
  private final LostProperties lostProperties;
  private final SecondTrip secondTrip;
  private final UnknownProperties unknownProperties;
  private final int maxLosslessBytes;

  /** Whether a value has been read back, which shows that Jackson can create the classes at all. */
  private volatile boolean isReadable;

  private JsonCodec(JavaType type, Mappers mappers) {
    this.type = type;
    this.mapper = mappers.whole();
    this.writer = mapper.writerFor(type);
    this.lostProperties = new LostProperties(mapper);
    this.reader = new WholeReader<>(mappers, type, lostProperties, this::tryWrite);
    this.secondTrip =
        new SecondTrip(
            mapper,
            type,
            json -> UnsafeBytes.wrap(writer.writeValueAsBytes(reader.read(json).value())));
    this.unknownProperties = new UnknownProperties(mapper, writer);
    this.maxLosslessBytes =
        mappers.equals(Mappers.DEFAULT) ? LosslessTypes.maxBytes(type) : LosslessTypes.NONE;
  }

  /**
   * Returns a new builder with the settings of the default mapper, to which you can add modules,
   * mix-ins and settings. Start every mapper for stored data from it. Jackson's own defaults name
   * and skip other properties, so they would misread values that this codec has stored.
   */
  public static JsonMapper.Builder mapperBuilder() {
    return StoredFormat.builder();
  }

  static JsonCodec<Object> ofObjects(Mappers mappers) {
    return new JsonCodec<>(mappers.whole().constructType(Object.class), mappers);
  }

  /** Returns a codec for a class. */
  public static <T> JsonCodec<T> of(Class<T> type) {
    return new JsonCodec<>(Mappers.DEFAULT.whole().constructType(type), Mappers.DEFAULT);
  }

  /** Returns a codec for a class that uses the given mapper; see {@link #mapperBuilder}. */
  public static <T> JsonCodec<T> of(Class<T> type, ObjectMapper mapper) {
    return new JsonCodec<>(mapper.constructType(type), Mappers.of(mapper));
  }

  /** Returns a codec for a generic type: {@code of(new TypeReference<List<User>>() {})}. */
  public static <T> JsonCodec<T> of(TypeReference<T> type) {
    return new JsonCodec<>(Mappers.DEFAULT.whole().constructType(type), Mappers.DEFAULT);
  }

  /** Returns a codec for a generic type that uses the given mapper; see {@link #mapperBuilder}. */
  public static <T> JsonCodec<T> of(TypeReference<T> type, ObjectMapper mapper) {
    return new JsonCodec<>(mapper.constructType(type), Mappers.of(mapper));
  }

  /**
   * Serializes a value to JSON, and checks that it can be read back. With the default mapper, only
   * the first value is parsed for that if its type can lose nothing: a record without Jackson's
   * annotations that consists of scalars, collections and such records.
   *
   * <p>These properties are refused:
   *
   * <ul>
   *   <li>A getter returns a field that Jackson cannot set, as with a field {@code isBlocked} that
   *       has a getter and no setter. Add the setter, or annotate the field with {@code
   *       JsonProperty("blocked")}.
   *   <li>A field has a setter or a creator's parameter, but no getter, and would lose its value.
   *   <li>The property changes each time that it is read and written, as does a record that is the
   *       key of a map and has no {@code JsonValue}.
   * </ul>
   *
   * <p>Computed getters, setters that normalize, transient fields, and properties that are marked
   * as ignored or write-only are accepted. A read-only property is read too, unless the class
   * derives it from the others. A field that Jackson can neither get nor set is not stored.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if Jackson cannot serialize it or
   *     read it back, if it has such a property, or if Jackson would read it or a part of it as a
   *     superclass that lacks some of its fields
   */
  @Override
  public Bytes encode(T value) {
    Bytes json = write(value);
    if (isReadable && json.length() <= maxLosslessBytes && LosslessTypes.isReadable(value)) {
      return json;
    }
    WholeReader.Result<T> read;
    try {
      read = reader.read(json);
    } catch (JacksonException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "a value of type %s could not be read back from JSON; give its classes a @JsonCreator, or its abstract types a @JsonTypeInfo: %s"
              .formatted(type.toCanonical(), e.getMessage()),
          unreadable(e));
    }
    T copy = requireWhole(read, json);
    LostSubclasses.check(mapper, value, copy);
    Bytes once = tryWrite(copy);
    Set<String> computed = lostProperties.check(value, copy, json, json.equals(once));
    if (json.equals(once)) {
      if (!isReadable && value != null) {
        isReadable = true;
      }
    } else if (once != null) {
      secondTrip.check(json, once, computed);
    }
    return json;
  }

  /**
   * Replaces a value, and keeps the properties of {@code stored} that Jackson does not know, also
   * in nested objects and in the values of maps. An ignored property and an alias are known. A
   * list, an element of a list or set, or a number keeps its stored form if neither decoding nor
   * the function changes it. An element that the function modifies in place keeps its unknown
   * properties. An element that it replaces with a different one is a new value, and so is an
   * object of another class. With a mapper for another format than JSON, nothing is kept. Nor is
   * anything kept if the result would not read back as the new value, which logs one warning for
   * the class.
   *
   * <p>An element is recognized as the same object, or else by its JSON. If the function both
   * copies equal elements and changes their number, they are new values. So are all elements of a
   * changed list in a value that uses {@code @JsonIdentityInfo}.
   *
   * <p>If the elements of a list or set serialize differently each time, it is replaced too, and
   * loses its unknown properties. That happens if a getter returns the current time, or shows the
   * order of a set whose elements have no {@code hashCode}. Reordering a map inside a list does not
   * count as a change, so the old order may stay stored.
   *
   * <p>The codec cannot check what is inside an unknown property. With {@code @JsonIdentityInfo}, a
   * new field that refers to another part of the value can thus become unreadable if an older
   * release changes that part, or sets a field that the value lacked. Fill such a field only once
   * every process knows it.
   *
   * @throws KvException for the reasons of {@link #encode}
   */
  @Override
  public Bytes rewrite(Bytes stored, UnaryOperator<T> change) {
    T old;
    try {
      old = requireWhole(reader.read(stored), stored);
    } catch (JacksonException e) {
      throw unreadable(e);
    }
    reader.requireFilled(old, stored);
    if (stored.equals(tryWrite(old)) || !unknownProperties.isJson()) {
      return encode(change.apply(old));
    }
    UnknownProperties.Outline before;
    try {
      before = unknownProperties.outline(old);
    } catch (JacksonException e) {
      before = null; // a getter may need a field that the change is about to set
    }
    T value = change.apply(old);
    Bytes plain = encode(value);
    try {
      Bytes merged = unknownProperties.merge(stored, before, unknownProperties.outline(value));
      if (merged.equals(plain) || readsLike(merged, plain, value)) {
        return merged;
      } else if (!HAS_WARNED.get(type.getRawClass()).getAndSet(true)) {
        LOG.log(
            Level.WARNING,
            "An update of a value of type %s has dropped its unknown JSON properties, because Jackson would not have read it back correctly with them. Let only the latest release update such values."
                .formatted(type.toCanonical()));
      }
      return plain;
    } catch (JacksonException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot keep the unknown properties of a value of type %s: %s"
              .formatted(type.toCanonical(), e.getMessage()),
          e);
    }
  }

  /**
   * Returns whether the merged encoding decodes to the value, or to what the plain one does. Few
   * classes define equality, so this compares how the values are written, in any order because of
   * sets.
   *
   * <p>Two decodings of the same JSON can differ too: a getter may read the clock, or show the
   * order of a set whose elements have no {@code hashCode}. So a property is wrong only if every
   * decoding of the plain encoding gives it one value, and every decoding of the merged one
   * another.
   */
  private boolean readsLike(Bytes merged, Bytes plain, T value) {
    JsonNode expected = tree(decode(plain));
    try {
      JsonNode actual = tree(decode(merged));
      Set<String> wrong = JsonTrees.differences(expected, actual);
      if (!wrong.isEmpty()) {
        wrong.retainAll(JsonTrees.differences(tree(value), actual));
      }
      for (int i = 0; i < CONFIRMATIONS && !wrong.isEmpty(); i++) {
        wrong.removeAll(JsonTrees.differences(expected, tree(decode(plain))));
        if (!wrong.isEmpty()) {
          wrong.retainAll(JsonTrees.differences(expected, tree(decode(merged))));
        }
      }
      return wrong.isEmpty();
    } catch (UncheckedIOException unreadable) {
      return false;
    }
  }

  private JsonNode tree(T value) {
    try {
      return JsonTrees.read(mapper, UnsafeBytes.wrap(writer.writeValueAsBytes(value)));
    } catch (JacksonException e) {
      return MissingNode.getInstance(); // a getter may need a field that is not stored
    }
  }

  private @Nullable Bytes tryWrite(T copy) {
    try {
      return UnsafeBytes.wrap(writer.writeValueAsBytes(copy));
    } catch (JacksonException e) {
      return null; // a getter may need a field that is not stored
    }
  }

  /** Like {@link #encode}, without reading the value back. */
  Bytes write(T value) {
    try {
      return UnsafeBytes.wrap(writer.writeValueAsBytes(value));
    } catch (JacksonException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot write a value of type %s as JSON: %s"
              .formatted(type.toCanonical(), e.getOriginalMessage()),
          e);
    }
  }

  @Override
  public T decode(Bytes bytes) {
    try {
      T value = reader.read(bytes).value();
      reader.requireFilled(value, bytes);
      return value;
    } catch (JacksonException e) {
      throw unreadable(e);
    }
  }

  private T requireWhole(WholeReader.Result<T> read, Bytes json) {
    if (read.lost() != null) {
      throw lossy(
          json,
          "the read-only property %s of %s would be lost, because Jackson cannot set it from its JSON, or would then spoil another property; give it a type and a format that Jackson can read, or exclude it with @JsonIgnore"
              .formatted(read.lost(), type.toCanonical()));
    }
    return read.value();
  }

  /** Returns the refusal of a value that can still serve as a key. */
  static KvException lossy(Bytes json, String message) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, message, new LossyEncoding(json.toByteArray()));
  }

  private static UncheckedIOException unreadable(JacksonException cause) {
    return new UncheckedIOException(new IOException(cause.getMessage(), cause));
  }

  /** Returns false: as JSON, 10 sorts before 9. Use {@link dev.quoin.kv.TupleCodec} for keys. */
  @Override
  public boolean keepsOrder() {
    return false;
  }

  @Override
  public String toString() {
    return "JsonCodec[" + type.toCanonical() + "]";
  }
}
