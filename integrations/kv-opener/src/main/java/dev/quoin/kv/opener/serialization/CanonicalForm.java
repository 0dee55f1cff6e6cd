package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Calendar;
import java.util.Collection;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the contents of an object as a string that is the same for equal objects in every
 * process. Plain serialization would not do, because its bytes depend on which parts of an object
 * are shared, and on the class, capacity and order of its collections. An instance describes one
 * object.
 */
public final class CanonicalForm {
  /** Bound the work for a key that refers to a large graph of objects by mistake. */
  private static final int MAX_DEPTH = 50;

  private static final int MAX_OBJECTS = 1_000_000;

  private static final Set<Class<?>> TEXTUAL =
      Set.of(String.class, Long.class, Integer.class, Boolean.class, UUID.class);

  /** The class of the zones that the JDK provides, whose rules follow from their IDs. */
  private static final Class<?> JDK_ZONE = TimeZone.getTimeZone("UTC").getClass();

  /** What a form does with a field in which an object stores its hash code. */
  private enum Hashes {
    /** Omits it where it may differ between processes. This is the current form. */
    STABLE,
    /** Keeps it, as preview 4 does. */
    KEPT,
    /** Like {@link #KEPT}, for a key that computes its hash code lazily and has not done so yet. */
    UNSET
  }

  private final Hashes hashes;
  private boolean hasStoredHash;

  /** The objects that contain the current one, outermost first. */
  private final List<Object> path = new ArrayList<>();

  private int objects;

  /** How many enum constants and classes have been seen. Their hash codes differ between JVMs. */
  private int identities;

  private CanonicalForm(Hashes hashes) {
    this.hashes = hashes;
  }

  /**
   * Returns the digest of an object's form, as 43 characters of URL-safe Base64, followed by any
   * others that earlier releases compute for it. Only an object that stores a hash code has others.
   *
   * @throws KvException INVALID_ARGUMENT if the object has no form
   */
  public static List<String> digests(@Nullable Object key) {
    try {
      CanonicalForm current = new CanonicalForm(Hashes.STABLE);
      String form = current.of(key);
      return current.hasStoredHash
          ? Stream.of(
                  form,
                  new CanonicalForm(Hashes.KEPT).of(key),
                  new CanonicalForm(Hashes.UNSET).of(key))
              .distinct()
              .map(CanonicalForm::digest)
              .toList()
          : List.of(digest(form));
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot use the object as a key; use a string, a record or a serializable class: " + e,
          e);
    }
  }

  private static String digest(String form) {
    ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * form.length());
    chars.asCharBuffer().put(form);
    try {
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(chars.array()));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // A cycle leads back to the same instance.
  private String of(@Nullable Object object) throws IOException {
    if (object == null) {
      return "null";
    } else if (TEXTUAL.contains(object.getClass())) {
      return join(object.getClass().getSimpleName(), List.of(object.toString()));
    } else if (object instanceof Enum<?> constant) {
      identities++;
      return join(constant.getDeclaringClass().getName(), List.of(constant.name()));
    } else if (object instanceof Class<?>) {
      identities++;
    }
    for (int i = 0; i < path.size(); i++) {
      if (path.get(i) == object) {
        return "cycle" + (path.size() - i);
      }
    }
    if (path.size() == MAX_DEPTH || ++objects > MAX_OBJECTS) {
      throw new InvalidClassException(
          path.get(0).getClass().getName(), "it refers to too many objects");
    }
    path.add(object);
    String form = ofComposite(object);
    path.remove(path.size() - 1);
    return form;
  }

  private String ofComposite(Object object) throws IOException {
    if (object instanceof List<?> list) {
      return join("list", each(list));
    } else if (object instanceof Object[] array) {
      return join("array", each(Arrays.asList(array)));
    } else if (object instanceof Set<?> set) {
      return join("set", each(set).stream().sorted().toList());
    } else if (object instanceof Map<?, ?> map) {
      return join("map", each(map.entrySet()).stream().sorted().toList());
    } else if (object instanceof Map.Entry<?, ?> entry) {
      return join("entry", List.of(of(entry.getKey()), of(entry.getValue())));
    } else if (object instanceof Optional<?> optional) {
      return join("optional", each(optional.stream().toList()));
    } else if (object instanceof Record record) {
      return join(record.getClass().getName(), each(components(record)));
    } else if (object.getClass() == JDK_ZONE) {
      // Its fields hold the zone's transitions, of which each JDK lists another number.
      TimeZone zone = (TimeZone) object;
      return join("zone", each(List.of(zone.getID(), zone.getRawOffset())));
    } else if (object instanceof Calendar calendar && object.getClass().getClassLoader() == null) {
      return join(calendar.getClass().getName(), each(logicalFields(calendar)));
    }
    // A stored hash code is omitted only where it may be unstable. Other keys keep the form that
    // earlier releases gave them, and a hash that identifies something still counts.
    Optional<List<@Nullable Object>> values = StoredHash.otherValues(object);
    hasStoredHash |= values.isPresent();
    if (values.isPresent() && hashes == Hashes.STABLE) {
      int before = identities;
      List<String> fields = each(values.get());
      if (identities > before) {
        return join("fields " + object.getClass().getName(), fields);
      }
    }
    if (hashes == Hashes.UNSET && values.isPresent() && StoredHash.mayBeLazy(object)) {
      Optional<Object> copy = withoutHash(object);
      if (copy.isPresent()) {
        return serialized(copy.get());
      }
    }
    return serialized(object);
  }

  /**
   * Returns a copy whose hash code is not computed yet. There is none if the field identifies the
   * key, as a content hash does, or if the key cannot be copied.
   */
  private static Optional<Object> withoutHash(Object key) {
    int hash = key.hashCode();
    try {
      Object copy = shallowCopy(key);
      StoredHash.unset(copy, hash);
      boolean isRecomputed = copy.hashCode() == hash;
      StoredHash.unset(copy, hash);
      return isRecomputed ? Optional.of(copy) : Optional.empty();
    } catch (IOException | RuntimeException notCopyable) {
      return Optional.empty();
    }
  }

  private String serialized(Object object) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(128);
    try (ObjectOutputStream out = new FieldOutput(bytes)) {
      out.writeObject(object);
    }
    return join("object", List.of(bytes.toString(StandardCharsets.ISO_8859_1)));
  }

  private List<String> each(Collection<?> elements) throws IOException {
    List<String> forms = new ArrayList<>(elements.size());
    for (Object element : elements) {
      forms.add(of(element));
    }
    return forms;
  }

  private static String join(String kind, List<String> parts) {
    StringBuilder form = new StringBuilder(kind);
    parts.forEach(part -> form.append(' ').append(part.length()).append(':').append(part));
    return form.toString();
  }

  /** Returns what {@code equals} compares. The other fields are caches, and differ between JDKs. */
  @SuppressWarnings("JavaUtilDate") // Calendar has no other type for it.
  private static List<Object> logicalFields(Calendar calendar) {
    // Reading the time changes a calendar, and fails if a strict one has an invalid date.
    Calendar copy = (Calendar) calendar.clone();
    copy.setLenient(true);
    return List.of(
        copy.getTimeInMillis(),
        copy.getTimeZone(),
        calendar.isLenient(),
        copy.getFirstDayOfWeek(),
        copy.getMinimalDaysInFirstWeek(),
        copy instanceof GregorianCalendar gregorian ? gregorian.getGregorianChange().getTime() : 0);
  }

  private static List<@Nullable Object> components(Record record) throws IOException {
    List<@Nullable Object> values = new ArrayList<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      Method accessor = component.getAccessor();
      try {
        var _ = accessor.trySetAccessible();
        values.add(accessor.invoke(record));
      } catch (ReflectiveOperationException e) {
        throw new IOException("cannot read " + accessor, e);
      }
    }
    return values;
  }

  /**
   * Serializes one object, with the objects in its fields replaced by their forms. The stream is
   * never read, so a replacement need not have the type of its field.
   */
  private final class FieldOutput extends ObjectOutputStream {
    /** Makes equal parts one instance, so that they are written as identical parts are. */
    private final Map<String, String> forms = new HashMap<>();

    private boolean hasRoot;

    FieldOutput(OutputStream bytes) throws IOException {
      super(bytes);
      enableReplaceObject(true);
    }

    /** Omits the serial version, which changes with the methods of a class that declares none. */
    @Override
    protected void writeClassDescriptor(ObjectStreamClass description) throws IOException {
      writeUTF(description.getName());
    }

    @Override
    protected Object replaceObject(Object object) throws IOException {
      if (object instanceof ObjectStreamException) {
        // After a failure, the stream serializes the exception before it throws it.
        return "";
      } else if (hasRoot) {
        return forms.computeIfAbsent(of(recovered(object)), form -> form);
      }
      hasRoot = true;
      checkSuperclasses(object.getClass());
      return object;
    }
  }

  /**
   * Serialization omits the fields of a superclass that is not serializable, so keys would collide.
   */
  private static void checkSuperclasses(Class<?> type) throws InvalidClassException {
    List<Field> omitted = InheritedFields.of(type).omitted();
    if (!omitted.isEmpty()) {
      throw new InvalidClassException(
          type.getName(),
          "its superclass "
              + omitted.get(0).getDeclaringClass().getName()
              + " is not serializable");
    }
  }

  /**
   * Recovers a result of {@code List.of}, {@code Set.of} or {@code Map.of} from the private form
   * into which it has already turned itself. That form has the elements of a set in an order that
   * differs between JVMs.
   */
  private static Object recovered(Object form) throws IOException {
    return form.getClass().getName().equals("java.util.CollSer") ? shallowCopy(form) : form;
  }

  /** Serializes and reads one object. The objects in its fields are passed by index. */
  @SuppressWarnings("ReferenceEquality") // An equal object in a field is not the root.
  private static Object shallowCopy(Object root) throws IOException {
    Map<String, Class<?>> classes = new HashMap<>();
    List<Object> elements = new ArrayList<>();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out =
        new ObjectOutputStream(bytes) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected void annotateClass(Class<?> type) {
            classes.put(type.getName(), type);
          }

          @Override
          protected Object replaceObject(Object object) throws IOException {
            if (object == root) {
              return object;
            }
            elements.add(recovered(object));
            return new int[] {elements.size() - 1};
          }
        }) {
      out.writeObject(root);
    }
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())) {
          {
            enableResolveObject(true);
          }

          @Override
          protected Class<?> resolveClass(ObjectStreamClass description) {
            return Objects.requireNonNull(classes.get(description.getName()));
          }

          @Override
          protected Object resolveObject(Object object) {
            return object instanceof int[] index ? elements.get(index[0]) : object;
          }
        }) {
      return in.readObject();
    } catch (ClassNotFoundException e) {
      throw new IOException(e);
    }
  }
}
