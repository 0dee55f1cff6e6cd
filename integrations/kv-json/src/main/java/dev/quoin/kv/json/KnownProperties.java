package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.util.NameTransformer;

/**
 * The JSON properties that Jackson knows for one class: those that it reads under any name, and
 * those that the class omits on purpose. Immutable.
 */
final class KnownProperties {
  private record Unwrapped(NameTransformer names, KnownProperties properties) {}

  /**
   * The name of the property that each name or alias sets. Null if the class takes any name, as a
   * map does, or has a deserializer of its own.
   */
  private final @Nullable Map<String, String> read;

  /** Whether other parts of a value may refer to an object of this class by an ID. */
  final boolean hasIdentity;

  private final Set<String> declared = new HashSet<>();
  private final List<Unwrapped> unwrapped = new ArrayList<>();

  KnownProperties(ObjectMapper mapper, JavaType type) {
    DeserializationConfig config = mapper.deserializationConfig();
    DeserializationContext context = contextOf(mapper);
    ValueDeserializer<?> deserializer = deserializer(context, type);
    this.hasIdentity = deserializer != null && deserializer.getObjectIdReader(context) != null;
    if (!(deserializer instanceof BeanDeserializerBase properties)) {
      this.read = null;
      return;
    }
    BeanDescription description = Beans.asRead(config, type);
    this.read = description.findAnySetterAccessor() == null ? namesOf(properties, config) : null;
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    for (BeanPropertyDefinition property : description.findProperties()) {
      AnnotatedMember member = property.getPrimaryMember();
      NameTransformer names =
          member == null ? null : annotations.findUnwrappingNameTransformer(config, member);
      if (names == null) {
        declared.add(property.getName());
      } else {
        unwrapped.add(new Unwrapped(names, new KnownProperties(mapper, property.getPrimaryType())));
      }
    }
    declared.addAll(description.getIgnoredPropertyNames());
    JsonIgnoreProperties.Value ignored =
        config.getDefaultPropertyIgnorals(type.getRawClass(), description.getClassInfo());
    if (ignored != null) {
      declared.addAll(ignored.getIgnored());
    }
  }

  private static DeserializationContext contextOf(ObjectMapper mapper) {
    try (JsonParser parser = mapper.createParser(new byte[0])) {
      return (DeserializationContext) parser.objectReadContext();
    }
  }

  /**
   * Returns null for a class that is written, but is read as another, or whose own deserializer
   * works only for a property.
   */
  private static @Nullable ValueDeserializer<?> deserializer(
      DeserializationContext context, JavaType type) {
    try {
      return context.findContextualValueDeserializer(type, null);
    } catch (RuntimeException notReadable) {
      return null;
    }
  }

  private static Map<String, String> namesOf(
      BeanDeserializerBase bean, DeserializationConfig config) {
    List<SettableBeanProperty> properties = new ArrayList<>();
    bean.properties().forEachRemaining(properties::add);
    bean.creatorProperties().forEachRemaining(properties::add);
    Map<String, String> names =
        bean.isCaseInsensitive() ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER) : new HashMap<>();
    for (SettableBeanProperty property : properties) {
      names.put(property.getName(), property.getName());
      for (PropertyName alias : property.findAliases(config)) {
        names.putIfAbsent(alias.getSimpleName(), property.getName());
      }
    }
    return names;
  }

  /** Returns whether the class has a fixed set of properties. */
  boolean isBean() {
    return read != null;
  }

  /** Returns the name under which a stored property is written today, or null if it is unknown. */
  @Nullable String currentName(String stored) {
    if (read == null || declared.contains(stored)) {
      return stored;
    }
    if (read.containsKey(stored)) {
      return read.get(stored);
    }
    for (Unwrapped part : unwrapped) {
      String inner = part.names.reverse(stored);
      String name = inner == null ? null : part.properties.currentName(inner);
      if (name != null) {
        return part.names.transform(name);
      }
    }
    return null;
  }
}
