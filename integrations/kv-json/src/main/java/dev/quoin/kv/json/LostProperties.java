package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/**
 * Finds a property that Jackson writes from a getter and cannot set again, because its field has
 * another name, as {@code isBlocked} has for {@code blocked}.
 *
 * <p>A computed getter cannot be set either, and loses nothing. So a property counts as lost only
 * if the copy returns another value, the original keeps returning the same, and the getter's own
 * field, which Jackson does not know, differs too. The objects of a class are compared as a whole,
 * because the elements of a set cannot always be paired. Thread-safe.
 */
final class LostProperties {
  /** Stands for the value of a getter that throws, or of a field that is not accessible. */
  private static final String UNREADABLE = "(unreadable)";

  /** What {@link #comparable} returns for a field that nobody has set. */
  private static final Set<Object> UNSET = Set.of("null", "false", "0", "0.0", List.of());

  /** What Jackson does with the members of a class, without those that the application excludes. */
  private record Shape(
      List<AnnotatedMember> settable,
      Map<String, AnnotatedMember> unsettable,
      List<AnnotatedField> unknownFields,
      boolean hasSetter) {}

  private final ObjectMapper mapper;
  private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

  LostProperties(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Throws INVALID_ARGUMENT, naming the property, if the copy that was read from JSON has lost one.
   */
  void check(@Nullable Object value, @Nullable Object copy, Bytes json) {
    Map<Class<?>, List<Object>> copies = objectsIn(copy);
    objectsIn(value)
        .forEach((type, originals) ->
            compare(type, originals, copies.getOrDefault(type, List.of()), json));
  }

  private void compare(Class<?> type, List<Object> originals, List<Object> copies, Bytes json) {
    Shape shape = shapeOf(type);
    if (copies.size() < originals.size() || shape.unsettable.isEmpty()) {
      return;
    }
    List<AnnotatedField> changed =
        shape.unknownFields.stream()
            .filter(field -> !contents(field, originals).equals(contents(field, copies)))
            .toList();
    shape.unsettable.forEach((name, getter) -> {
      // A class without setters is unlikely to maintain a flag or a cache in an unknown field.
      if (changed.stream()
          .noneMatch(field ->
              !shape.hasSetter
                  || isNamedAfter(field, name)
                  || returnsUnsetField(getter, field, originals, copies))) {
        return;
      }
      Object before = results(getter, originals);
      // A custom serializer, a filter or a view may have left the property out.
      if (!before.equals(results(getter, copies))
          && before.equals(results(getter, originals))
          && json.toUtf8().contains('"' + name + '"')) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "the property %1$s of %2$s would be lost when it is read back from JSON; add a setter, put @JsonProperty(\"%1$s\") on its field, or exclude the field with transient or @JsonIgnore"
                .formatted(name, type.getName()));
      }
    });
  }

  private static boolean isNamedAfter(AnnotatedField field, String property) {
    return field.getName().matches("(?i)(is|has|m)?_?" + Pattern.quote(property) + "_?");
  }

  /**
   * A cached result or a flag that setters maintain does not count, because the copy has set it.
   */
  private static boolean returnsUnsetField(
      AnnotatedMember getter, AnnotatedField field, List<Object> originals, List<Object> copies) {
    return UNSET.containsAll(contents(field, copies))
        && contents(field, originals).equals(contents(getter, originals));
  }

  private static Set<Object> contents(AnnotatedMember member, List<Object> objects) {
    return setOf(objects.stream().map(each -> comparable(read(member, each))));
  }

  private static Object comparable(@Nullable Object held) {
    if (held == null
        || held instanceof Number
        || held instanceof Boolean
        || held instanceof AtomicBoolean) {
      return String.valueOf(held);
    } else if (held.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(held))
          .mapToObj(i -> comparable(Array.get(held, i)))
          .toList();
    }
    // A lock or a helper without equals differs in every copy, so only its class is compared.
    return held.hashCode() != System.identityHashCode(held) || held instanceof Enum
        ? held
        : held.getClass();
  }

  private Object results(AnnotatedMember getter, List<Object> objects) {
    try {
      return setOf(
          objects.stream().map(each -> withoutOrder(mapper.valueToTree(read(getter, each)))));
    } catch (JacksonException needsItsOwnSerializer) {
      return UNREADABLE;
    }
  }

  private static Object withoutOrder(JsonNode node) {
    if (node.isObject()) {
      return setOf(
          node.properties().stream()
              .map(each -> List.of(each.getKey(), withoutOrder(each.getValue()))));
    }
    return node.isArray()
        ? setOf(StreamSupport.stream(node.spliterator(), false).map(LostProperties::withoutOrder))
        : node;
  }

  /** Drops duplicates, because an object that a value holds twice is read back as two. */
  private static Set<Object> setOf(Stream<?> values) {
    return values.collect(Collectors.toSet());
  }

  private static @Nullable Object read(AnnotatedMember member, Object owner) {
    try {
      member.fixAccess(true);
      return member.getValue(owner);
    } catch (IllegalArgumentException e) {
      return UNREADABLE;
    }
  }

  /** Returns the application's objects that a value stores, by class. */
  private Map<Class<?>, List<Object>> objectsIn(@Nullable Object value) {
    Map<Class<?>, List<Object>> found = new LinkedHashMap<>();
    collect(value, Collections.newSetFromMap(new IdentityHashMap<>()), found);
    return found;
  }

  private void collect(
      @Nullable Object value, Set<Object> visited, Map<Class<?>, List<Object>> found) {
    if (value == null || !visited.add(value)) {
      return;
    }
    if (value instanceof Optional<?> optional) {
      collect(optional.orElse(null), visited, found);
    } else if (value instanceof Object[] array) {
      collect(Arrays.asList(array), visited, found);
    } else if (value instanceof Map<?, ?> map) {
      collect(map.values(), visited, found);
    } else if (value instanceof Collection<?> elements) {
      elements.forEach(element -> collect(element, visited, found));
    } else if (!TrustedTypes.isJdk(value.getClass()) && !(value instanceof Enum)) {
      found.computeIfAbsent(value.getClass(), type -> new ArrayList<>()).add(value);
      shapeOf(value.getClass())
          .settable
          .forEach(member -> collect(read(member, value), visited, found));
    }
  }

  private Shape shapeOf(Class<?> type) {
    return shapes.computeIfAbsent(type, this::introspect);
  }

  private Shape introspect(Class<?> type) {
    try {
      return introspect(mapper.constructType(type));
    } catch (IllegalArgumentException | JacksonException noBean) {
      // Jackson has written and read the class, so it has a serializer or deserializer of its own.
      return new Shape(List.of(), Map.of(), List.of(), false);
    }
  }

  private Shape introspect(JavaType type) {
    var reading = mapper.deserializationConfig();
    BeanDescription read = Beans.asRead(reading, type);
    Set<String> ignored = ignoredNames(read);
    Set<String> built = null;
    Class<?> builderClass =
        reading.getAnnotationIntrospector().findPOJOBuilder(reading, read.getClassInfo());
    if (builderClass != null) {
      BeanDescription builder =
          reading
              .classIntrospectorInstance()
              .introspectForDeserializationWithBuilder(mapper.constructType(builderClass), read);
      ignored.addAll(ignoredNames(builder));
      built =
          builder.findProperties().stream()
              .filter(property -> property.getMutator() != null)
              .map(BeanPropertyDefinition::getName)
              .collect(Collectors.toSet());
    }

    BeanDescription written = Beans.asWritten(mapper.serializationConfig(), type);
    boolean hasSetter =
        written.findProperties().stream()
            .anyMatch(each ->
                each.couldSerialize()
                    && each.couldDeserialize()
                    && !ignored.contains(each.getName()));
    Shape shape = new Shape(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>(), hasSetter);
    Set<String> known = new HashSet<>(ignored);
    for (BeanPropertyDefinition property : written.findProperties()) {
      // Jackson also sets a private field that has a getter, but none if the class has a builder.
      boolean isSettable =
          built == null
              ? property.couldDeserialize() || property.hasField()
              : built.contains(property.getName());
      if (isSettable && property.hasField()) {
        known.add(property.getField().getName());
      }
      if (!property.couldSerialize() || ignored.contains(property.getName())) {
        continue;
      }
      if (isSettable) {
        shape.settable.add(property.hasField() ? property.getField() : property.getAccessor());
      } else {
        shape.unsettable.put(property.getName(), property.getAccessor());
      }
    }
    for (AnnotatedField field : written.getClassInfo().fields()) {
      if (isExcluded(field)) {
        shape.unsettable.keySet().removeIf(name -> isNamedAfter(field, name));
      } else if (!known.contains(field.getName())) {
        shape.unknownFields.add(field);
      }
    }
    return shape;
  }

  private Set<String> ignoredNames(BeanDescription bean) {
    // The ignored names are known only once the properties have been collected.
    var _ = bean.findProperties();
    Set<String> ignored = new HashSet<>(bean.getIgnoredPropertyNames());
    var ofClass =
        mapper
            .deserializationConfig()
            .getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
    ignored.addAll(ofClass == null ? Set.of() : ofClass.getIgnored());
    return ignored;
  }

  private static boolean isExcluded(AnnotatedField field) {
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    return field.isTransient()
        || field.hasAnnotation(JsonIgnore.class)
        || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
        // JPA and Spring Data each have such an annotation.
        || Arrays.stream(field.getAnnotated().getAnnotations())
            .anyMatch(each -> each.annotationType().getSimpleName().equals("Transient"));
  }
}
