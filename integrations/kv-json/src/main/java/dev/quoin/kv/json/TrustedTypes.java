package dev.quoin.kv.json;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.Serializable;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * The classes that JSON may name. The JDK's classes are listed one by one, because their packages
 * also hold classes such as {@link java.util.Formatter}, whose constructor overwrites a file.
 */
final class TrustedTypes implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final Set<String> JDK_VALUES =
      Set.of(
          "java.lang.Boolean",
          "java.lang.Byte",
          "java.lang.Character",
          "java.lang.Double",
          "java.lang.Float",
          "java.lang.Integer",
          "java.lang.Long",
          "java.lang.Object",
          "java.lang.Short",
          "java.lang.String",
          "java.math.BigDecimal",
          "java.math.BigInteger",
          "java.net.URI",
          "java.sql.Date",
          "java.sql.Time",
          "java.sql.Timestamp",
          "java.util.ArrayDeque",
          "java.util.ArrayList",
          "java.util.Currency",
          "java.util.Date",
          "java.util.HashMap",
          "java.util.HashSet",
          "java.util.LinkedHashMap",
          "java.util.LinkedHashSet",
          "java.util.LinkedList",
          "java.util.Locale",
          "java.util.Optional",
          "java.util.OptionalDouble",
          "java.util.OptionalInt",
          "java.util.OptionalLong",
          "java.util.TreeMap",
          "java.util.TreeSet",
          "java.util.UUID",
          "java.util.concurrent.ConcurrentHashMap",
          "java.util.concurrent.CopyOnWriteArrayList");

  private final transient ClassLoader loader;
  private final transient Predicate<Class<?>> trusted;
  private final String setting;

  TrustedTypes(ClassLoader loader, Predicate<Class<?>> trusted, String setting) {
    this.loader = loader;
    this.trusted = trusted;
    this.setting = setting;
  }

  static boolean isJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  boolean contains(Class<?> type) {
    if (type.isArray()) {
      return contains(type.getComponentType());
    }
    return type.isPrimitive()
        || JDK_VALUES.contains(type.getName())
        || type.getPackageName().equals("java.time")
        || (type.isEnum() && isJdk(type))
        || trusted.test(type);
  }

  Class<?> check(Class<?> type) {
    if (!contains(type)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "class %s is not trusted for JSON; if it is safe, add its name to %s"
              .formatted(type.getTypeName(), setting));
    }
    return type;
  }

  /** Returns a trusted class. No code of any other class runs. */
  Class<?> load(String name) {
    try {
      return check(Class.forName(name, false, loader));
    } catch (ClassNotFoundException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "class " + name + " does not exist", e);
    }
  }

  /** Replaces Jackson's readers of a {@link Class}, which would initialize any class. */
  SimpleModule classReaders() {
    return new SimpleModule()
        .addDeserializer(
            Class.class,
            new ValueDeserializer<Class<?>>() {
              @Override
              public Class<?> deserialize(JsonParser in, DeserializationContext context) {
                return load(context.readValue(in, String.class));
              }
            })
        .addKeyDeserializer(
            Class.class,
            new KeyDeserializer() {
              @Override
              public Object deserializeKey(String name, DeserializationContext context) {
                return load(name);
              }
            });
  }
}
