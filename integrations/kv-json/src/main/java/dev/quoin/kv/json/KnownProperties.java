package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JSON properties that Jackson knows for one class: those that it reads under any name, and
 * those that the class omits on purpose. Immutable.
 */
final class KnownProperties {
  private record Unwrapped(NameTransformer names, KnownProperties properties) {}

  /** Null if the class takes any name, as a map does, or has a deserializer of its own. */
  private final @Nullable BeanDeserializerBase bean;

  /** Whether other parts of a value may refer to an object of this class by an ID. */
  final boolean hasIdentity;

  private final Set<String> declared = new HashSet<>();
  private final List<Unwrapped> unwrapped = new ArrayList<>();

  KnownProperties(ObjectMapper mapper, JavaType type) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    JsonDeserializer<?> deserializer = deserializer(mapper, type);
    this.hasIdentity = deserializer != null && deserializer.getObjectIdReader() != null;
    if (!(deserializer instanceof BeanDeserializerBase properties)) {
      this.bean = null;
      return;
    }
    BeanDescription description = config.introspect(type);
    this.bean = description.findAnySetterAccessor() == null ? properties : null;
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    for (BeanPropertyDefinition property : description.findProperties()) {
      AnnotatedMember member = property.getPrimaryMember();
      NameTransformer names =
          member == null ? null : annotations.findUnwrappingNameTransformer(member);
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

  /**
   * Returns null for a class that is written, but is read as another, or whose own deserializer
   * works only for a property.
   */
  private static @Nullable JsonDeserializer<?> deserializer(ObjectMapper mapper, JavaType type) {
    try {
      return ((DefaultDeserializationContext) mapper.getDeserializationContext())
          .createDummyInstance(mapper.getDeserializationConfig())
          .findContextualValueDeserializer(type, null);
    } catch (JsonMappingException | RuntimeException notReadable) {
      return null;
    }
  }

  /** Returns whether the class has a fixed set of properties. */
  boolean isBean() {
    return bean != null;
  }

  /** Returns the name under which a stored property is written today, or null if it is unknown. */
  @Nullable String currentName(String stored) {
    if (bean == null || declared.contains(stored)) {
      return stored;
    }
    SettableBeanProperty property = bean.findProperty(stored);
    if (property != null) {
      return property.getName();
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
