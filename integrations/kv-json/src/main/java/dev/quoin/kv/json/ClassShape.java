package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.ser.bean.BeanSerializerBase;

/**
 * What Jackson does with the members of a class, without those that the application excludes. It
 * does not change once it is created.
 */
final class ClassShape {
  private static final int MAX_DEPTH = 10;

  /** The members that are written and set, and can hold the application's objects. */
  final List<AnnotatedMember> nested = new ArrayList<>();

  /** The names of all properties that are written and not set. */
  final Set<String> computed = new HashSet<>();

  /** The getters of those, unless the application excludes their field. */
  final Map<String, AnnotatedMember> unsettable = new LinkedHashMap<>();

  /** The names of those that are marked as read-only. */
  final Set<String> readOnly = new HashSet<>();

  /** The fields that belong to no property that is set. */
  final List<AnnotatedField> unknownFields = new ArrayList<>();

  /** The fields of the properties that Jackson can set, but never writes. */
  final List<AnnotatedField> unwritten = new ArrayList<>();

  final boolean hasSetter;

  static ClassShape of(ObjectMapper mapper, Class<?> type) {
    try {
      return new ClassShape(mapper, mapper.constructType(type));
    } catch (IllegalArgumentException | JacksonException noBean) {
      // Jackson has written and read the class, so it has a serializer or deserializer of its own.
      return new ClassShape();
    }
  }

  private ClassShape() {
    this.hasSetter = false;
  }

  private ClassShape(ObjectMapper mapper, JavaType type) {
    var reading = mapper.deserializationConfig();
    BeanDescription read = Beans.asRead(reading, type);
    Set<String> ignored = ignoredNames(mapper, read);
    Class<?> builder =
        reading.getAnnotationIntrospector().findPOJOBuilder(reading, read.getClassInfo());
    BeanDescription target = read;
    if (builder != null) {
      target =
          reading
              .classIntrospectorInstance()
              .introspectForDeserializationWithBuilder(mapper.constructType(builder), read);
      ignored.addAll(ignoredNames(mapper, target));
    }
    List<BeanPropertyDefinition> mutators =
        target.findProperties().stream().filter(each -> each.getMutator() != null).toList();
    Set<String> set =
        mutators.stream().map(BeanPropertyDefinition::getName).collect(Collectors.toSet());
    readOnly.addAll(ReadOnlyProperties.unsettable(read));

    BeanDescription written = Beans.asWritten(mapper.serializationConfig(), type);
    this.hasSetter =
        written.findProperties().stream()
            .anyMatch(each ->
                each.couldSerialize()
                    && each.couldDeserialize()
                    && !ignored.contains(each.getName()));
    Set<String> known = new HashSet<>(ignored);
    // An unwrapped component of a record is read under another name than it is written.
    Set<String> writtenMembers = new HashSet<>();
    Set<String> accountedFor = new HashSet<>(ignored);
    for (BeanPropertyDefinition property : written.findProperties()) {
      // Jackson also sets a private field that has a getter, but none if the class has a builder.
      boolean isSettable =
          builder == null
              ? property.couldDeserialize() || property.hasField()
              : set.contains(property.getName());
      if (isSettable && property.hasField()) {
        known.add(property.getField().getName());
      }
      if (property.couldSerialize() && accountedFor.add(property.getName())) {
        addWritten(property, isSettable);
        writtenMembers.add(property.getInternalName());
      }
    }
    for (AnnotatedField field : written.getClassInfo().fields()) {
      if (isExcluded(field)) {
        unsettable.keySet().removeIf(name -> isNamedAfter(field, name));
      } else if (!known.contains(field.getName())) {
        unknownFields.add(field);
      }
    }
    for (BeanPropertyDefinition property : mutators) {
      if (!accountedFor.contains(property.getName())
          && !writtenMembers.contains(property.getInternalName())) {
        addUnwritten(mapper, written, property);
      }
    }
  }

  private void addWritten(BeanPropertyDefinition property, boolean isSettable) {
    AnnotatedMember member = property.hasField() ? property.getField() : property.getAccessor();
    if (!isSettable) {
      computed.add(property.getName());
      unsettable.put(property.getName(), property.getAccessor());
    } else if (!holdsOnlyScalars(member.getType())) {
      nested.add(member);
    }
  }

  /** A setter without a field of its own name, as for a former name, stores its value elsewhere. */
  private void addUnwritten(
      ObjectMapper mapper, BeanDescription written, BeanPropertyDefinition property) {
    var config = mapper.deserializationConfig();
    String name = property.getInternalName();
    AnnotatedMember mutator = property.getMutator();
    boolean isIntended =
        isExcluded(mutator)
            || config.getAnnotationIntrospector().findInjectableValue(config, mutator) != null
            || StreamSupport.stream(written.getClassInfo().memberMethods().spliterator(), false)
                .anyMatch(getter ->
                    getter.getName().matches("(?i)(get|is)?" + Pattern.quote(name))
                        && isExcluded(getter));
    if (!isIntended && isWrittenByProperty(mapper, written.getType())) {
      for (AnnotatedField field : written.getClassInfo().fields()) {
        if (isNamedAfter(field, name) && !isExcluded(field)) {
          unwritten.add(field);
        }
      }
    }
  }

  private static boolean isWrittenByProperty(ObjectMapper mapper, JavaType type) {
    try (JsonGenerator generator = mapper.createGenerator(OutputStream.nullOutputStream())) {
      return generator.objectWriteContext() instanceof SerializationContext context
          && context.findValueSerializer(type) instanceof BeanSerializerBase;
    }
  }

  private static boolean holdsOnlyScalars(JavaType type) {
    return Stream.iterate(type, Objects::nonNull, JavaType::getContentType)
        // A class may be a collection of itself.
        .limit(MAX_DEPTH)
        .filter(each -> each.getContentType() == null)
        .map(JavaType::getRawClass)
        .anyMatch(each ->
            each.isPrimitive()
                || each.isEnum()
                || (TrustedTypes.isJdk(each) && Modifier.isFinal(each.getModifiers())));
  }

  static boolean isNamedAfter(AnnotatedField field, String property) {
    return field.getName().matches("(?i)(is|has|m)?_?" + Pattern.quote(property) + "_?");
  }

  private static Set<String> ignoredNames(ObjectMapper mapper, BeanDescription bean) {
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

  private static boolean isExcluded(AnnotatedMember member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return member.hasAnnotation(JsonIgnore.class)
        || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
        || (member instanceof AnnotatedField field && isTransient(field));
  }

  private static boolean isTransient(AnnotatedField field) {
    return field.isTransient()
        // JPA and Spring Data each have such an annotation.
        || Arrays.stream(field.getAnnotated().getAnnotations())
            .anyMatch(each -> each.annotationType().getSimpleName().equals("Transient"));
  }
}
