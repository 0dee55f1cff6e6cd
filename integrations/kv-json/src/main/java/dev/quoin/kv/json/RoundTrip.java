package dev.quoin.kv.json;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.reflect.Field;
import java.net.URL;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/**
 * Compares a value with the copy that was read from its JSON. Jackson can lose data in more ways
 * than a list could cover, so the codec checks the result instead.
 *
 * <p>Objects are compared field by field, because {@code equals} is often missing or looks only at
 * an ID. Transient fields are ignored.
 */
final class RoundTrip {
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields = TypeIds.fields(type).toList();
          // A modular application opens its packages to Jackson, and not to this module.
          fields.forEach(field -> ClassUtil.checkAndFixAccess(field, true));
          return fields;
        }
      };

  /** The original of each copy that has been visited, which ends cycles. */
  private final IdentityHashMap<Object, Object> originals = new IdentityHashMap<>();

  private RoundTrip() {}

  /** Throws {@code INVALID_ARGUMENT}, naming the innermost field, unless the two are the same. */
  static void check(Object value, Object copy) {
    try {
      if (!new RoundTrip().isSame(value, copy)) {
        throw changed("a " + value.getClass().getTypeName());
      }
    } catch (IllegalAccessException | IllegalArgumentException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "cannot compare the value with its JSON: " + e, e);
    }
  }

  private static KvException changed(String what) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        what
            + " would come back changed from JSON; use plain fields and collections, or make the field transient");
  }

  @SuppressWarnings("ReferenceEquality") // Identity is a shortcut, and detects cycles.
  private boolean isSame(@Nullable Object value, @Nullable Object copy)
      throws IllegalAccessException {
    if (value == null || copy == null || value == copy) {
      return value == copy;
    }
    Class<?> type = value.getClass();
    boolean isContainer = value instanceof Collection || value instanceof Map;
    if (type != copy.getClass()) {
      // TypeIds decides which collections may be read as a common one.
      return isContainer && TrustedTypes.isJdk(copy.getClass()) && hasSameContents(value, copy);
    } else if (value instanceof Object[] array) {
      return hasSameElements(Arrays.asList(array), Arrays.asList((Object[]) copy));
    } else if (value instanceof Optional<?> optional) {
      return isSame(optional.orElse(null), ((Optional<?>) copy).orElse(null));
    } else if (value instanceof URL) {
      // Its equals method would resolve the host.
      return value.toString().equals(copy.toString());
    } else if (!isContainer && (TrustedTypes.isJdk(type) || type.isArray() || type.isEnum())) {
      return Objects.deepEquals(value, copy);
    } else if (originals.putIfAbsent(copy, value) == value) {
      return true;
    }
    for (Field field : FIELDS.get(type)) {
      if (!isSame(field.get(value), field.get(copy))) {
        throw changed("the field " + field.getDeclaringClass().getName() + "." + field.getName());
      }
    }
    return !isContainer || hasSameContents(value, copy);
  }

  private boolean hasSameContents(Object value, Object copy) throws IllegalAccessException {
    if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        if (!other.containsKey(entry.getKey())
            || !isSame(entry.getValue(), other.get(entry.getKey()))) {
          return false;
        }
      }
      return map.size() == other.size() && treatCaseAlike(map.keySet(), other.keySet());
    }
    return value instanceof Collection<?> elements
        && copy instanceof Collection<?> other
        && hasSameElements(elements, other)
        && (!(value instanceof Set) || treatCaseAlike(elements, other));
  }

  private boolean hasSameElements(Collection<?> elements, Collection<?> copy)
      throws IllegalAccessException {
    // A set may have another order, so its elements are paired by equality where possible.
    Map<Object, Object> equal = new HashMap<>();
    if (elements instanceof Set) {
      copy.forEach(each -> equal.put(each, each));
    }
    Iterator<?> copies = copy.iterator();
    for (Object element : elements) {
      if (!copies.hasNext()) {
        return false;
      }
      Object next = copies.next();
      if (!isSame(element, equal.isEmpty() ? next : equal.getOrDefault(element, next))) {
        return false;
      }
    }
    return !copies.hasNext();
  }

  /** An unmodifiable view hides the class of the set or map behind it, which may ignore case. */
  private static boolean treatCaseAlike(Collection<?> keys, Collection<?> copy) {
    return keys.stream()
        .takeWhile(String.class::isInstance)
        .map(String.class::cast)
        .flatMap(key -> Stream.of(key.toUpperCase(Locale.ROOT), key.toLowerCase(Locale.ROOT)))
        .filter(variant -> !copy.contains(variant))
        .limit(1)
        .noneMatch(keys::contains);
  }
}
