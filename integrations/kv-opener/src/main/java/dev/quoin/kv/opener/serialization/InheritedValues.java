package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.KvException;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stores the {@link InheritedFields} of one value's objects after that value, in the same stream. A
 * reader that does not know this form stops before them. Each is a marker byte, a reference to the
 * object, the field's name and its value.
 *
 * <p>The fields are assigned after the value has been read, which is too late for a set or map that
 * hashes them. The writer therefore reads such a value back, and compares its sets and maps.
 */
final class InheritedValues {
  static final int FORMAT = 1;

  private final List<Object> objects = new ArrayList<>();
  private final List<Object> collections = new ArrayList<>();

  /** Notes an object that the stream writes or reads. */
  void add(Object object) {
    if (!InheritedFields.of(object.getClass()).isEmpty()) {
      objects.add(object);
    }
    // A wrapper's own collection is noted too, and asking a lazy one would load it.
    if ((object instanceof Set || object instanceof Map)
        && !object.getClass().getName().startsWith("java.util.Collections$")
        && !object.getClass().getName().startsWith("org.hibernate.")) {
      collections.add(object);
    }
  }

  boolean isEmpty() {
    return objects.isEmpty();
  }

  /** Writes the fields of the noted objects, including those that these fields refer to. */
  void write(ObjectOutputStream out) throws IOException {
    for (int i = 0; i < objects.size(); i++) {
      Object object = objects.get(i);
      InheritedFields inherited = InheritedFields.of(object.getClass());
      for (Field field : inherited.fields()) {
        try {
          field.setAccessible(true);
          Object value = field.get(object);
          if (!inherited.isAssignedByConstructor(field, value)) {
            out.writeByte(FORMAT);
            out.writeObject(object);
            out.writeUTF(InheritedFields.nameOf(field));
            out.writeObject(value);
          }
        } catch (NotSerializableException
            | KvException
            | InaccessibleObjectException
            | IllegalAccessException e) {
          throw new InvalidClassException(
              object.getClass().getName(),
              "its inherited field %s cannot be stored; make it transient, or its value serializable and trusted (%s)"
                  .formatted(InheritedFields.nameOf(field), e));
        }
      }
    }
  }

  /** Assigns the stored fields, except those that the classes no longer have. */
  static void read(ObjectInputStream in) throws IOException, ClassNotFoundException {
    while (in.read() == FORMAT) {
      Object object = in.readObject();
      Field field = InheritedFields.find(object.getClass(), in.readUTF());
      Object value = in.readObject();
      if (field != null) {
        try {
          field.setAccessible(true);
          field.set(object, value);
        } catch (IllegalAccessException | IllegalArgumentException e) {
          throw new InvalidClassException(
              object.getClass().getName(),
              "the type of its field " + field.getName() + " has changed");
        }
      }
    }
  }

  /** Returns whether a copy has all the elements of each set and map, and can find them. */
  boolean hasSameCollections(InheritedValues copy) {
    List<Integer> sizes = new ArrayList<>();
    for (Object collection : copy.collections) {
      Set<?> keys = keysOf(collection);
      if (!Stream.of(keys.toArray()).allMatch(keys::contains)) {
        return false;
      }
      sizes.add(keys.size());
    }
    // The copy also has the immutable collections, which were written in another form.
    return collections.stream()
        .allMatch(each -> sizes.remove(/* element */ (Integer) keysOf(each).size()));
  }

  private static Set<?> keysOf(Object collection) {
    return collection instanceof Map<?, ?> map ? map.keySet() : (Set<?>) collection;
  }

  /** Returns the failure for a value that does not come back as it was written. */
  InvalidClassException lost() {
    return new InvalidClassException(
        objects.get(0).getClass().getName(),
        "its inherited fields cannot be restored, for example because it is in a set; make its superclasses implement java.io.Serializable");
  }
}
