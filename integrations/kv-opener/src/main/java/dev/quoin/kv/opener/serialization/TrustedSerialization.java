package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Java serialization that reads and writes only trusted classes. It implements {@link
 * dev.quoin.kv.opener.serialization.SerializationCodec}, which documents the format and the errors.
 * Thread-safe.
 */
public final class TrustedSerialization implements Codec<Object> {
  private static final List<String> STANDARD_VALUES =
      List.of(
          "java.lang.*",
          "java.math.*",
          "java.time.**",
          "java.util.*",
          "java.util.concurrent.*",
          "java.util.concurrent.atomic.*",
          "java.util.concurrent.locks.*",
          "java.net.URI",
          "java.sql.Date",
          "java.sql.Time",
          "java.sql.Timestamp",
          "sun.util.calendar.ZoneInfo",
          "kotlin.collections.Empty*",
          "kotlin.collections.builders.Serialized*",
          "kotlin.Pair",
          "kotlin.Triple",
          "kotlin.Unit");

  /** Hash tables allocate more slots than their stream has bytes, but not this many more. */
  private static final int MAX_SLOTS_PER_BYTE = 16;

  private static final byte STRING = 1;
  private static final byte BYTES = 2;
  private static final byte LONG = 3;

  /** The first byte of every serialization stream. */
  private static final byte STREAM = (byte) 0xAC;

  private final ClassLoader loader;
  private final Predicate<Class<?>> patterns;
  private final String setting;
  private final Predicate<Class<?>> rejectsChanges;
  private final Map<String, Class<?>> trusted = new ConcurrentHashMap<>();

  private TrustedSerialization(
      ClassLoader loader,
      Predicate<Class<?>> patterns,
      String setting,
      Predicate<Class<?>> rejectsChanges) {
    this.loader = loader;
    this.patterns = patterns;
    this.setting = setting;
    this.rejectsChanges = rejectsChanges;
  }

  /** Returns a codec that trusts the standard classes and those that match a pattern. */
  public static TrustedSerialization of(
      ClassLoader loader, Collection<String> patterns, String setting) {
    List<String> all = Stream.concat(patterns.stream(), STANDARD_VALUES.stream()).toList();
    return new TrustedSerialization(loader, ClassPatterns.allowing(all), setting, type -> false);
  }

  /** Returns a copy that rejects a value if the fields of a selected class have changed. */
  public TrustedSerialization rejectingChangedClasses(Predicate<Class<?>> selected) {
    return new TrustedSerialization(loader, patterns, setting, selected);
  }

  @Override
  public Bytes encode(Object value) {
    if (value instanceof String text && hasNoSurrogates(text)) {
      return tagged(STRING, text.getBytes(StandardCharsets.UTF_8));
    } else if (value instanceof byte[] bytes) {
      return tagged(BYTES, bytes);
    } else if (value instanceof Long number) {
      return UnsafeBytes.wrap(
          ByteBuffer.allocate(1 + Long.BYTES).put(LONG).putLong(number).array());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    InheritedValues inherited = new InheritedValues();
    try (ObjectOutputStream out = new Output(bytes, inherited)) {
      out.writeObject(value);
      if (!inherited.isEmpty()) {
        inherited.write(out);
        out.flush();
        checkRestored(inherited, UnsafeBytes.wrap(bytes.toByteArray()));
      }
    } catch (NotSerializableException e) {
      throw invalid(
          "class "
              + e.getMessage()
              + " is not serializable; make it implement java.io.Serializable, or copy its contents into a class that does",
          e);
    } catch (IOException | StackOverflowError e) {
      throw invalid("cannot serialize a " + value.getClass().getName() + ": " + e, e);
    }
    return UnsafeBytes.wrap(bytes.toByteArray());
  }

  private void checkRestored(InheritedValues written, Bytes bytes) throws IOException {
    InheritedValues copy = new InheritedValues();
    try (Input in = new Input(bytes, copy)) {
      var _ = in.readValue();
      if (written.hasSameCollections(copy)) {
        return;
      }
    } catch (IOException | ClassNotFoundException | RuntimeException e) {
      throw (IOException) written.lost().initCause(e);
    }
    throw written.lost();
  }

  /** Returns whether a string certainly survives UTF-8, which cannot encode a lone surrogate. */
  public static boolean hasNoSurrogates(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static Bytes tagged(byte tag, byte[] body) {
    return UnsafeBytes.wrap(ByteBuffer.allocate(1 + body.length).put(tag).put(body).array());
  }

  @Override
  public Object decode(Bytes bytes) {
    byte form = bytes.isEmpty() ? 0 : bytes.byteAt(0);
    if (form == STRING) {
      return bytes.slice(1, bytes.length()).toUtf8();
    } else if (form == BYTES) {
      return bytes.slice(1, bytes.length()).toByteArray();
    } else if (form == LONG && bytes.length() == 1 + Long.BYTES) {
      return bytes.slice(1, bytes.length()).asByteBuffer().getLong();
    } else if (form != STREAM) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the value is not a serialized Java object");
    }
    try (Input in = new Input(bytes, null)) {
      return in.readValue();
    } catch (KvException e) {
      throw e;
    } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
      throw invalid("cannot deserialize the value: " + e, e);
    }
  }

  private static KvException invalid(String message, Throwable cause) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message, cause);
  }

  private void checkTrusted(Class<?> type) {
    if (trusted.get(type.getName()) == type) {
      return;
    }
    // The elements of an array are checked when they are read.
    boolean isHarmless =
        type.isArray()
            || type.isPrimitive()
            || (Throwable.class.isAssignableFrom(type) && type.getName().startsWith("java."));
    if (!isHarmless && !patterns.test(type)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "class %s is not trusted for serialization; if it is safe, add its name or a pattern such as %s.* to %s"
              .formatted(type.getName(), type.getPackageName(), setting));
    }
    trusted.put(type.getName(), type);
  }

  /** The JDK's classes handle their own earlier forms. */
  private static boolean mayChange(Class<?> type) {
    return Serializable.class.isAssignableFrom(type)
        && !type.isArray()
        && !type.getName().startsWith("java.");
  }

  /** Serialization sorts the fields, so their order in the source does not matter. */
  private static boolean haveSameFields(ObjectStreamClass stored, ObjectStreamClass current) {
    return Arrays.equals(
        stored.getFields(),
        current.getFields(),
        Comparator.comparing(ObjectStreamField::getName)
            .thenComparingInt(ObjectStreamField::getTypeCode)
            .thenComparing(field -> String.valueOf(field.getTypeString())));
  }

  private final class Output extends ObjectOutputStream {
    private final InheritedValues inherited;

    Output(OutputStream bytes, InheritedValues inherited) throws IOException {
      super(bytes);
      this.inherited = inherited;
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object object) {
      inherited.add(object);
      return object;
    }

    /** Names the inherited fields, which follow the value. Earlier releases skip the annotation. */
    @Override
    protected void annotateClass(Class<?> type) throws IOException {
      checkTrusted(type);
      InheritedFields fields = InheritedFields.of(type);
      if (!fields.isEmpty()) {
        writeByte(InheritedValues.FORMAT);
        writeUTF(fields.description());
      }
    }
  }

  private final class Input extends ObjectInputStream {
    /** The classes in the stream that may have changed. */
    private final Set<Class<?>> seen = new HashSet<>();

    /** Receives the objects that are read, if the writer checks its value. */
    private final @Nullable InheritedValues copy;

    private boolean hasInheritedValues;

    Input(Bytes bytes, @Nullable InheritedValues copy) throws IOException {
      super(
          new ByteArrayInputStream(
              UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length()));
      this.copy = copy;
      enableResolveObject(copy != null);
      long maxLength = Math.max(1 << 16, (long) MAX_SLOTS_PER_BYTE * bytes.length());
      ObjectInputFilter limits =
          info ->
              info.arrayLength() > maxLength
                  ? ObjectInputFilter.Status.REJECTED
                  : ObjectInputFilter.Status.UNDECIDED;
      // The filter of the JVM, if there is one, still applies.
      setObjectInputFilter(ObjectInputFilter.merge(limits, getObjectInputFilter()));
    }

    Object readValue() throws IOException, ClassNotFoundException {
      Object value = Objects.requireNonNull(readObject(), "the stream holds null");
      if (hasInheritedValues) {
        InheritedValues.read(this);
      }
      checkSuperclasses();
      return value;
    }

    @Override
    protected @Nullable Object resolveObject(@Nullable Object object) {
      if (copy != null && object != null) {
        copy.add(object);
      }
      return object;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description)
        throws IOException, ClassNotFoundException {
      Class<?> type = trusted.get(description.getName());
      if (type == null) {
        try {
          type = Class.forName(description.getName(), false, loader);
        } catch (ClassNotFoundException e) {
          type = super.resolveClass(description);
        }
        checkTrusted(type);
      }
      if (mayChange(type)) {
        seen.add(type);
        String inherited = read() == InheritedValues.FORMAT ? readUTF() : "";
        hasInheritedValues |= !inherited.isEmpty();
        if (rejectsChanges.test(type)) {
          checkFields(description, inherited, type);
        }
      }
      return type;
    }

    private void checkFields(ObjectStreamClass stored, String inherited, Class<?> type)
        throws IOException {
      if (!haveSameFields(stored, ObjectStreamClass.lookup(type))) {
        throw new InvalidClassException(type.getName(), "its fields have changed");
      } else if (!inherited.equals(InheritedFields.of(type).description())) {
        throw new InvalidClassException(
            type.getName(), "its inherited fields have changed, or were not stored");
      }
    }

    /** The fields of a new superclass would be left empty. */
    private void checkSuperclasses() throws InvalidClassException {
      for (Class<?> type : seen) {
        Class<?> above = type.getSuperclass();
        if (above != null
            && mayChange(above)
            && !seen.contains(above)
            && rejectsChanges.test(type)) {
          throw new InvalidClassException(type.getName(), "its superclass has changed");
        }
      }
    }

    /** A proxy runs its handler's code in place of any interface, so it is trusted only by name. */
    @Override
    protected Class<?> resolveProxyClass(String[] interfaces)
        throws IOException, ClassNotFoundException {
      checkTrusted(Proxy.class);
      return super.resolveProxyClass(interfaces);
    }
  }
}
