package dev.quoin.kv.opener.serialization;

import java.io.Externalizable;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that a serializable class inherits from classes that are not serializable.
 * Serialization omits them, and the reader gets whatever the superclass's constructor assigns.
 * Thread-safe.
 */
final class InheritedFields {
  /** A class with one of these methods takes care of its inherited state. */
  private static final Set<String> CUSTOM_FORMS = Set.of("writeObject", "readResolve");

  /** A logger holds no state, but some libraries create a new one for each object. */
  private static final Set<String> LOGGERS = Set.of("Log", "Logger", "KLogger");

  private static final ClassValue<InheritedFields> ALL =
      new ClassValue<>() {
        @Override
        protected InheritedFields computeValue(Class<?> type) {
          return new InheritedFields(type);
        }
      };

  private static final InheritedFields NONE = new InheritedFields(Object.class);

  private final Class<?> type;
  private final List<Field> omitted;

  /** Those of the omitted fields whose values can be lost. */
  private final List<Field> fields;

  private final String description;

  /** An object as a reader gets it before any field is read; null until it is needed. */
  private volatile @Nullable Object blank;

  private InheritedFields(Class<?> type) {
    this.type = type;
    this.omitted =
        hierarchy(type)
            .skip(1)
            .filter(above -> !Serializable.class.isAssignableFrom(above))
            .flatMap(InheritedFields::declared)
            .toList();
    this.fields =
        omitted.isEmpty() || hasNoDefaultForm(type)
            ? List.of()
            : omitted.stream().filter(field -> !isLogger(field.getType())).toList();
    this.description =
        fields.stream()
            .map(field -> nameOf(field) + ":" + field.getType().getName())
            .sorted()
            .collect(Collectors.joining(","));
  }

  static InheritedFields of(Class<?> type) {
    // A value stored in one of the JDK's classes would keep this class's loader alive.
    return type.getClassLoader() == null ? NONE : ALL.get(type);
  }

  /** Returns all the fields, even loggers and those of a class with a form of its own. */
  List<Field> omitted() {
    return omitted;
  }

  private static Stream<Class<?>> hierarchy(Class<?> type) {
    return Stream.<Class<?>>iterate(
        type, each -> each != null && !each.getName().startsWith("java."), Class::getSuperclass);
  }

  private static boolean isLogger(Class<?> type) {
    return type.isInterface() && LOGGERS.contains(type.getSimpleName());
  }

  /** The stream itself rejects a class that is not serializable. */
  private static boolean hasNoDefaultForm(Class<?> type) {
    return !Serializable.class.isAssignableFrom(type)
        || Externalizable.class.isAssignableFrom(type)
        || hierarchy(type)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .anyMatch(method ->
                CUSTOM_FORMS.contains(method.getName())
                    && (method.getParameterCount() == 0
                        || Serializable.class.isAssignableFrom(method.getDeclaringClass())));
  }

  boolean isEmpty() {
    return fields.isEmpty();
  }

  List<Field> fields() {
    return fields;
  }

  /** Returns the sorted names and types of the fields. */
  String description() {
    return description;
  }

  static String nameOf(Field field) {
    return field.getDeclaringClass().getName() + "." + field.getName();
  }

  /** Returns the field with a {@linkplain #nameOf name}, even if its class is serializable now. */
  static @Nullable Field find(Class<?> type, String name) {
    return hierarchy(type)
        .skip(1)
        .flatMap(InheritedFields::declared)
        .filter(field -> nameOf(field).equals(name))
        .findFirst()
        .orElse(null);
  }

  private static Stream<Field> declared(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
  }

  /**
   * Returns whether a field holds a lock or shared object that the reader gets anyway, and that may
   * not be serializable. A plain value does not count: the constructor may later assign another.
   * Nor does a collection, which a comparison could load from a database.
   */
  boolean isAssignedByConstructor(Field field, @Nullable Object value) {
    if (value == null
        || value instanceof Comparable
        || value instanceof Collection
        || value instanceof Map) {
      return false;
    }
    try {
      Object assigned = field.get(blank());
      return assigned != null
          && (assigned.equals(value)
              || (value.getClass() == Object.class && assigned.getClass() == Object.class));
    } catch (ReflectiveOperationException unknown) {
      return false;
    }
  }

  private Object blank() throws ReflectiveOperationException {
    Object known = blank;
    if (known == null) {
      Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
      Object found =
          factory
              .getMethod("newConstructorForSerialization", Class.class)
              .invoke(factory.getMethod("getReflectionFactory").invoke(null), type);
      if (!(found instanceof Constructor<?> constructor)) {
        throw new NoSuchMethodException("the superclass has no constructor without parameters");
      }
      known = constructor.newInstance();
      blank = known;
    }
    return known;
  }
}
