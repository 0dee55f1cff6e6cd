package dev.quoin.kv.json;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/**
 * Finds an object that was read from JSON as its superclass, and so has lost fields. Unlike {@link
 * RoundTrip}, it accepts other differences, because the application's annotations and mapper may
 * intend them.
 */
final class LostSubclasses {
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return TypeIds.fields(type).toList();
        }
      };

  /** The fields that can hold an object, and that this module may read. */
  private static final ClassValue<List<Field>> REFERENCES =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return FIELDS.get(type).stream()
              .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
              .toList();
        }
      };

  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

  private final ObjectMapper mapper;

  private LostSubclasses(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Throws INVALID_ARGUMENT, naming the class and a field, if the copy has lost a subclass. */
  static void check(ObjectMapper mapper, @Nullable Object value, @Nullable Object copy) {
    new LostSubclasses(mapper).compare(value, copy);
  }

  private void compare(@Nullable Object value, @Nullable Object copy) {
    if (value == null || copy == null) {
      return;
    } else if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
      compare(one.orElse(null), other.orElse(null));
    } else if (value instanceof Object[] one && copy instanceof Object[] other) {
      compare(Arrays.asList(one), Arrays.asList(other));
    } else if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
      Map<?, ?> originals = new HashMap<>(one);
      other.forEach((key, each) -> compare(originals.get(key), each));
    } else if (value instanceof Collection<?> one && copy instanceof Collection<?> other) {
      compareElements(one, other);
    } else if (!TrustedTypes.isJdk(copy.getClass())
        && copy.getClass().isInstance(value)
        && visited.add(value)) {
      compareFields(value, copy);
    }
  }

  /** A set may have another order, so its elements are paired by equality, or else by class. */
  private void compareElements(Collection<?> elements, Collection<?> copies) {
    if (elements instanceof List && copies instanceof List && elements.size() == copies.size()) {
      Iterator<?> paired = copies.iterator();
      elements.forEach(element -> compare(element, paired.next()));
      return;
    }
    Map<Object, Object> equal = new HashMap<>();
    copies.forEach(each -> equal.put(each, each));
    elements.forEach(element -> compare(element, equal.get(element)));
    Set<Class<?>> read = classes(copies);
    for (Class<?> type : classes(elements)) {
      if (!read.contains(type)) {
        read.stream()
            .filter(other -> other.isAssignableFrom(type))
            .forEach(other -> checkFields(type, other));
      }
    }
  }

  private static Set<Class<?>> classes(Collection<?> elements) {
    return elements.stream()
        .filter(Objects::nonNull)
        .map(Object::getClass)
        .collect(Collectors.toSet());
  }

  private void compareFields(Object value, Object copy) {
    checkFields(value.getClass(), copy.getClass());
    for (Field field : REFERENCES.get(copy.getClass())) {
      try {
        compare(field.get(value), field.get(copy));
      } catch (IllegalAccessException e) {
        throw new LinkageError("the field was made accessible", e);
      }
    }
  }

  /** Only a field that the mapper would write for the subclass counts as lost. */
  private void checkFields(Class<?> written, Class<?> read) {
    if (written == read) {
      return;
    }
    for (BeanPropertyDefinition property :
        Beans.asWritten(mapper.serializationConfig(), mapper.constructType(written))
            .findProperties()) {
      AnnotatedField field = property.getField();
      boolean isAdded =
          FIELDS.get(written).stream()
              .anyMatch(each ->
                  each.getName()
                          .equals(field == null ? property.getInternalName() : field.getName())
                      && !each.getDeclaringClass().isAssignableFrom(read));
      if (isAdded && property.couldSerialize()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "a %s would be read back from JSON as a %s, without its field %s; add @JsonTypeInfo to that class, or store the subclass with its own codec"
                .formatted(written.getName(), read.getName(), property.getName()));
      }
    }
  }
}
