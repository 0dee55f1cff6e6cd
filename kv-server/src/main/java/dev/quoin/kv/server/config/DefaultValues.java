package dev.quoin.kv.server.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells a setting that was left at its default from one that the user set to the same value. The
 * records of a configuration are public and cannot gain components, so a default is recognized by
 * the identity of its value, which also survives a copy of the record. Thread-safe.
 */
final class DefaultValues {
  /** Bounded by the number of settings that have a default. */
  private static final Map<Object, Object> INSTANCES = new ConcurrentHashMap<>();

  private DefaultValues() {}

  /** Returns the instance that marks an immutable value as a default. It must not be interned. */
  @SuppressWarnings("unchecked") // Equal values have the same type.
  static <T> T mark(T value) {
    return (T) INSTANCES.computeIfAbsent(value, first -> first);
  }

  /** Returns whether {@link #mark} returned this instance. */
  @SuppressWarnings("ReferenceEquality")
  static boolean contains(Object value) {
    return INSTANCES.get(value) == value;
  }
}
