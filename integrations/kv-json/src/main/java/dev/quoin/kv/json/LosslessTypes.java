package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JavaType;

/**
 * Recognizes the types whose values the default mapper always reads back whole: scalars, and lists,
 * sets, maps and records of such types, without Jackson's annotations. None of them has a subclass,
 * or a property that cannot be set.
 */
final class LosslessTypes {
  /** The result for a type whose every value must be read back. */
  static final int NONE = 0;

  private static final StreamReadConstraints LIMITS = StoredFormat.LIMITS;

  private static final Set<Class<?>> SCALARS =
      Set.of(
          String.class,
          Boolean.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          UUID.class,
          Instant.class,
          LocalDate.class,
          byte[].class);

  private static final ClassValue<Integer> OF_CLASS =
      new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
          return maxBytes(type, Set.of());
        }
      };

  /** The accessors of a record, and its canonical constructor. */
  private record Shape(List<Method> accessors, Constructor<?> constructor) {}

  private static final ClassValue<Optional<Shape>> SHAPES =
      new ClassValue<>() {
        @Override
        protected Optional<Shape> computeValue(Class<?> type) {
          List<Method> accessors =
              Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
          Class<?>[] parameters =
              accessors.stream().map(Method::getReturnType).toArray(Class[]::new);
          return Stream.of(type.getDeclaredConstructors())
              .filter(it -> Arrays.equals(it.getParameterTypes(), parameters))
              .filter(it ->
                  it.trySetAccessible() && accessors.stream().allMatch(Method::trySetAccessible))
              .findFirst()
              .map(it -> new Shape(accessors, it));
        }
      };

  private LosslessTypes() {}

  /**
   * Returns whether a value of such a type is certain to be read. A record's constructor may reject
   * or change what its accessors return, and Jackson rejects a name with half of a surrogate pair.
   */
  static boolean isReadable(@Nullable Object value) {
    if (value instanceof Record) {
      return SHAPES.get(value.getClass()).filter(shape -> canRebuild(value, shape)).isPresent();
    } else if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        if (!isReadable(element)) {
          return false;
        }
      }
    } else if (value instanceof Map<?, ?> map) {
      for (Object key : map.keySet()) {
        if (String.valueOf(key).chars().anyMatch(unit -> Character.isSurrogate((char) unit))) {
          return false;
        }
      }
      return isReadable(map.values());
    }
    return true;
  }

  private static boolean canRebuild(Object value, Shape shape) {
    Object[] components = new Object[shape.accessors().size()];
    try {
      for (int i = 0; i < components.length; i++) {
        components[i] = shape.accessors().get(i).invoke(value);
        if (!isReadable(components[i])) {
          return false;
        }
      }
      Object rebuilt = shape.constructor().newInstance(components);
      if (rebuilt.equals(value)) {
        return true;
      }
      // The constructor may have copied an array.
      for (int i = 0; i < components.length; i++) {
        if (!Objects.deepEquals(components[i], shape.accessors().get(i).invoke(rebuilt))) {
          return false;
        }
      }
      return true;
    } catch (ReflectiveOperationException rejected) {
      return false;
    }
  }

  /**
   * Returns the length up to which the JSON of a type is certain to be read back, or {@link #NONE}.
   * Jackson refuses to read very long strings, names and numbers, although it writes them.
   */
  static int maxBytes(JavaType type) {
    if (!type.hasGenericTypes()) {
      return OF_CLASS.get(type.getRawClass());
    }
    List<JavaType> parts = type.getBindings().getTypeParameters();
    return ofContainer(
        type.getRawClass(), parts.get(0).getRawClass(), maxBytes(parts.get(parts.size() - 1)));
  }

  private static int maxBytes(Type type, Set<Type> enclosing) {
    if (type instanceof ParameterizedType generic) {
      Type[] parts = generic.getActualTypeArguments();
      return ofContainer(
          generic.getRawType(), parts[0], maxBytes(parts[parts.length - 1], enclosing));
    }
    if (!(type instanceof Class<?> raw) || enclosing.contains(type)) {
      return NONE;
    } else if (raw == BigDecimal.class) {
      return LIMITS.getMaxNumberLength();
    } else if (raw.isPrimitive() || SCALARS.contains(raw) || (raw.isEnum() && !isAnnotated(raw))) {
      return LIMITS.getMaxStringLength();
    } else if (!raw.isRecord() || isAnnotated(raw) || hasFurtherProperties(raw)) {
      return NONE;
    }
    Set<Type> path = new HashSet<>(enclosing);
    path.add(raw);
    return Stream.of(raw.getRecordComponents())
        .mapToInt(component -> maxBytes(component.getGenericType(), path))
        .min()
        .orElse(NONE);
  }

  private static int ofContainer(Type container, Type key, int ofElements) {
    if (container == List.class || container == Set.class) {
      return ofElements;
    }
    return container == Map.class && key == String.class
        ? Math.min(ofElements, LIMITS.getMaxNameLength())
        : NONE;
  }

  private static boolean hasFurtherProperties(Class<?> type) {
    Set<Method> accessors =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getAccessor)
            .collect(Collectors.toSet());
    return Stream.of(type.getMethods())
        .filter(method -> method.getDeclaringClass() != Object.class && !accessors.contains(method))
        .anyMatch(method -> method.getName().matches("(get|is|set).+"));
  }

  private static boolean isAnnotated(Class<?> type) {
    Stream<AnnotatedElement> parameters =
        Stream.of(type.getDeclaredConstructors()).flatMap(it -> Stream.of(it.getParameters()));
    Stream<AnnotatedElement> members =
        Stream.<AnnotatedElement[]>of(
                new AnnotatedElement[] {type},
                type.getDeclaredFields(),
                type.getDeclaredMethods(),
                type.getDeclaredConstructors())
            .flatMap(Stream::of);
    return Stream.concat(members, parameters)
            .flatMap(element -> Stream.of(element.getAnnotations()))
            .map(Annotation::annotationType)
            .anyMatch(it ->
                it.isAnnotationPresent(JacksonAnnotation.class)
                    || it.isAnnotationPresent(JacksonAnnotationsInside.class))
        || Stream.of(type.getInterfaces()).anyMatch(LosslessTypes::isAnnotated);
  }
}
