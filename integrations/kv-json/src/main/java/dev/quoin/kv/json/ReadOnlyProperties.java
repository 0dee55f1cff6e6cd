package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reads the properties that a class marks as {@code READ_ONLY} or with {@code allowGetters}. The
 * mark keeps HTTP clients from setting them, but the application has set what is stored. A computed
 * getter is still skipped, because Jackson would add the stored elements to its result.
 *
 * <p>It remembers those properties for the {@link WholeReader}. To a mapper with Jackson's
 * defaults, a final field is read-only too.
 */
final class ReadOnlyProperties extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final boolean countsFinalFields;
  private final transient Map<Class<?>, Set<String>> namesByClass = new ConcurrentHashMap<>();

  ReadOnlyProperties(boolean countsFinalFields) {
    this.countsFinalFields = countsFinalFields;
  }

  /** Returns whether the mapper has read no class in which it sets a read-only property. */
  boolean isEmpty() {
    return namesByClass.isEmpty();
  }

  /** Returns the read-only properties that the mapper sets in some classes that it has read. */
  Set<String> namesIn(Set<Class<?>> classes) {
    Set<String> names = new HashSet<>();
    classes.forEach(type -> names.addAll(namesByClass.getOrDefault(type, Set.of())));
    return names;
  }

  /** Returns whether the mapper sets a read-only property of a class. */
  private boolean remember(BeanDescription bean) {
    JsonIgnoreProperties.Value listed = readOnlyList(bean.getClassInfo());
    Set<String> names = new HashSet<>();
    for (BeanPropertyDefinition property : bean.findProperties()) {
      AnnotatedMember mutator = property.getMutator();
      if (mutator != null
          && (isReadOnly(mutator)
              || (listed != null && listed.getIgnored().contains(property.getName()))
              || (countsFinalFields
                  && mutator instanceof AnnotatedField field
                  && Modifier.isFinal(field.getModifiers())))) {
        names.add(property.getName());
      }
    }
    if (!names.isEmpty()) {
      namesByClass.put(bean.getBeanClass(), names);
    }
    return !names.isEmpty();
  }

  @Override
  public void setupModule(SetupContext context) {
    context.insertAnnotationIntrospector(new Unmarked());
    context.addDeserializerModifier(new WithoutComputed());
  }

  /** Returns the names that a class marks as read-only, and for which it has nothing to set. */
  static Set<String> unsettable(BeanDescription bean) {
    JsonIgnoreProperties.Value listed = readOnlyList(bean.getClassInfo());
    Set<String> names = new HashSet<>(listed == null ? Set.of() : listed.getIgnored());
    for (BeanPropertyDefinition property : bean.findProperties()) {
      AnnotatedMember getter = property.getAccessor();
      if (property.getMutator() != null) {
        names.remove(property.getName());
      } else if (getter != null && isReadOnly(getter)) {
        names.add(property.getName());
      }
    }
    return names;
  }

  private static boolean isReadOnly(Annotated member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return property != null && property.access() == JsonProperty.Access.READ_ONLY;
  }

  private static JsonIgnoreProperties.@Nullable Value readOnlyList(AnnotatedClass type) {
    JsonIgnoreProperties list = type.getAnnotation(JsonIgnoreProperties.class);
    return list != null && list.allowGetters() ? JsonIgnoreProperties.Value.from(list) : null;
  }

  private static final class Unmarked extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonProperty.@Nullable Access findPropertyAccess(
        MapperConfig<?> config, Annotated member) {
      return config instanceof DeserializationConfig && isReadOnly(member)
          ? JsonProperty.Access.READ_WRITE
          : null;
    }

    @Override
    public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      JsonIgnoreProperties.Value listed =
          config instanceof DeserializationConfig && annotated instanceof AnnotatedClass type
              ? readOnlyList(type)
              : null;
      return listed == null ? null : listed.withoutIgnored().withoutMerge();
    }
  }

  private final class WithoutComputed extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyDefinition> updateProperties(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        List<BeanPropertyDefinition> properties) {
      Set<String> skipped = unsettable(bean.get());
      return properties.stream()
          .filter(property -> !skipped.contains(property.getName()))
          .collect(Collectors.toList());
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      unsettable(bean.get()).forEach(builder::addIgnorable);
      if (remember(bean.get())) {
        Sighting.expect(builder);
      }
      return builder;
    }
  }
}
