package dev.quoin.kv.json;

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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;

/**
 * Finds a property that Jackson writes from a getter and cannot set again, because its field has
 * another name, as {@code isBlocked} has for {@code blocked}. Also finds one that it can set, but
 * never writes.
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
  private static final Set<Object> UNSET =
      Set.of("null", "false", "0", "0.0", List.of(), Set.of(), Map.of());

  private final ObjectMapper mapper;
  private final Map<Class<?>, ClassShape> shapes = new ConcurrentHashMap<>();

  LostProperties(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Throws INVALID_ARGUMENT, naming the property, if the copy that was read from JSON has lost one.
   *
   * @param isWrittenAlike whether the copy has the same JSON, so that all getters agree
   * @return the names of the computed properties in the value
   */
  Set<String> check(
      @Nullable Object value, @Nullable Object copy, Bytes json, boolean isWrittenAlike) {
    Set<String> computed = new HashSet<>();
    Map<Class<?>, List<Object>> copies = null;
    for (Map.Entry<Class<?>, List<Object>> originals : objectsIn(value).entrySet()) {
      Class<?> type = originals.getKey();
      ClassShape shape = shapeOf(type);
      computed.addAll(shape.computed);
      boolean mayLoseGetter =
          !isWrittenAlike && !shape.unsettable.isEmpty() && !shape.unknownFields.isEmpty();
      if (mayLoseGetter || !shape.unwritten.isEmpty()) {
        copies = copies == null ? objectsIn(copy) : copies;
        List<Object> ofType = copies.getOrDefault(type, List.of());
        if (ofType.size() >= originals.getValue().size()) {
          if (mayLoseGetter) {
            compareGetters(type, originals.getValue(), ofType, json);
          }
          compareUnwritten(type, originals.getValue(), ofType, json);
        }
      }
    }
    return computed;
  }

  private void compareUnwritten(
      Class<?> type, List<Object> originals, List<Object> copies, Bytes json) {
    for (AnnotatedField field : shapeOf(type).unwritten) {
      if (!contents(field, originals).equals(contents(field, copies))) {
        throw JsonCodec.lossy(
            json,
            "the field %s of %s would not be stored, because Jackson can only set it; add a getter, put @JsonProperty on the field, or exclude it with transient or @JsonIgnore"
                .formatted(field.getName(), type.getName()));
      }
    }
  }

  private void compareGetters(
      Class<?> type, List<Object> originals, List<Object> copies, Bytes json) {
    ClassShape shape = shapeOf(type);
    List<AnnotatedField> changed =
        shape.unknownFields.stream()
            .filter(field -> !contents(field, originals).equals(contents(field, copies)))
            .toList();
    shape.unsettable.forEach((name, getter) -> {
      // A class without setters is unlikely to maintain a flag or a cache in an unknown field.
      if (changed.stream()
          .noneMatch(field ->
              (!shape.hasSetter && !shape.readOnly.contains(name))
                  || ClassShape.isNamedAfter(field, name)
                  || returnsUnsetField(getter, field, originals, copies))) {
        return;
      }
      Object before = results(getter, originals);
      // A custom serializer, a filter or a view may have left the property out.
      if (!before.equals(results(getter, copies))
          && before.equals(results(getter, originals))
          && json.toUtf8().contains('"' + name + '"')) {
        String message =
            "the property %1$s of %2$s would be lost when it is read back from JSON; add a setter, put @JsonProperty(\"%1$s\") on its field, or exclude the field with transient or @JsonIgnore"
                .formatted(name, type.getName());
        // No release has accepted a key with any other such property.
        throw shape.readOnly.contains(name)
            ? JsonCodec.lossy(json, message)
            : KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
      }
    });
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
    } else if (held instanceof List<?> list) {
      return list.stream().map(LostProperties::comparable).toList();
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

  static @Nullable Object read(AnnotatedMember member, Object owner) {
    try {
      member.fixAccess(true);
      return member.getValue(owner);
    } catch (IllegalArgumentException e) {
      return UNREADABLE;
    }
  }

  /** Returns the application's objects that a value stores, by class. */
  Map<Class<?>, List<Object>> objectsIn(@Nullable Object value) {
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
      for (AnnotatedMember member : shapeOf(value.getClass()).nested) {
        collect(read(member, value), visited, found);
      }
    }
  }

  ClassShape shapeOf(Class<?> type) {
    ClassShape known = shapes.get(type);
    return known != null ? known : shapes.computeIfAbsent(type, _ -> ClassShape.of(mapper, type));
  }
}
