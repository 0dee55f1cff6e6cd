package dev.quoin.kv.opener.serialization;

import java.io.Externalizable;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes an object that stores its own hash code in a serialized field, as Hibernate's cache
 * keys do: an {@code int} with "hash" in its name, whose value {@code hashCode} returns.
 */
final class StoredHash {
  private static final Set<String> CUSTOM_FORMS = Set.of("writeObject", "writeReplace");
  private static final Set<String> CUSTOM_READS = Set.of("readObject", "readResolve");

  /** The serialized fields of each class, or none unless one of them may be a hash code. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return fields(type);
        }
      };

  private StoredHash() {}

  /** Returns the values of the other serialized fields, or empty if no hash code is stored. */
  static Optional<List<@Nullable Object>> otherValues(Object object) {
    List<Field> fields = FIELDS.get(object.getClass());
    if (fields.isEmpty()) {
      return Optional.empty();
    }
    // This also fills a field that is computed lazily.
    int hash = object.hashCode();
    List<@Nullable Object> values = new ArrayList<>();
    try {
      for (Field field : fields) {
        if (!mayBeHash(field) || field.getInt(object) != hash) {
          values.add(field.get(object));
        }
      }
    } catch (IllegalAccessException e) {
      throw new LinkageError("the fields were made accessible", e);
    }
    return values.size() < fields.size() ? Optional.of(values) : Optional.empty();
  }

  /** Returns whether the stored hash code may be 0 until its first use, and a copy can show it. */
  static boolean mayBeLazy(Object object) {
    for (Class<?> each = object.getClass(); each != null; each = each.getSuperclass()) {
      if (Stream.of(each.getDeclaredMethods())
          .anyMatch(method -> CUSTOM_READS.contains(method.getName()))) {
        return false;
      }
    }
    return FIELDS.get(object.getClass()).stream().anyMatch(StoredHash::mayBeLazyHash);
  }

  /** Sets the fields of a private copy that hold {@code hash} to 0. */
  static void unset(Object copy, int hash) {
    try {
      for (Field field : FIELDS.get(copy.getClass())) {
        if (mayBeLazyHash(field) && field.getInt(copy) == hash) {
          field.setInt(copy, 0);
        }
      }
    } catch (IllegalAccessException e) {
      throw new LinkageError("the fields were made accessible", e);
    }
  }

  private static boolean mayBeLazyHash(Field field) {
    return mayBeHash(field) && !Modifier.isFinal(field.getModifiers());
  }

  private static boolean mayBeHash(Field field) {
    return field.getType() == int.class
        && field.getName().toLowerCase(Locale.ROOT).contains("hash");
  }

  private static List<Field> fields(Class<?> type) {
    if (!Serializable.class.isAssignableFrom(type) || Externalizable.class.isAssignableFrom(type)) {
      return List.of();
    }
    List<Field> fields = new ArrayList<>();
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      // A custom form may hold state that is not in these fields.
      if (Stream.of(each.getDeclaredMethods())
          .anyMatch(method -> CUSTOM_FORMS.contains(method.getName()))) {
        return List.of();
      }
      Stream.of(each.getDeclaredFields())
          .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
          .sorted(Comparator.comparing(Field::getName))
          .forEach(fields::add);
    }
    return fields.stream().anyMatch(StoredHash::mayBeHash)
            && fields.stream().allMatch(Field::trySetAccessible)
        ? List.copyOf(fields)
        : List.of();
  }
}
