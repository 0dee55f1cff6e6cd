package dev.quoin.kv.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.NameTransformer;

/**
 * Reads a property or constant that {@link JsonNaming} or {@link EnumNaming} renames under its Java
 * name too. Preview 14 and earlier ignored these annotations, so their rows have that name, and
 * Jackson would skip it as unknown.
 */
final class JavaNames extends SimpleModule {
  private static final long serialVersionUID = 1L;

  @Override
  public void setupModule(SetupContext context) {
    // Jackson asks for the aliases of a member without saying for which class. So the modifier,
    // which runs first, finds them.
    Map<Annotated, List<PropertyName>> aliases = new ConcurrentHashMap<>();
    context.addDeserializerModifier(
        new ValueDeserializerModifier() {
          @Override
          public BeanDeserializerBuilder updateBuilder(
              DeserializationConfig config,
              BeanDescription.Supplier bean,
              BeanDeserializerBuilder builder) {
            Map<String, String> renamed = javaNames(config, bean.get());
            List<SettableBeanProperty> properties = new ArrayList<>();
            builder.getProperties().forEachRemaining(properties::add);
            for (SettableBeanProperty property : properties) {
              String javaName = renamed.get(property.getName());
              if (javaName != null) {
                aliases.put(
                    property.getMember(), withAlias(config, property.getMember(), javaName));
              }
              rejectPrefixedNames(config, property, builder);
            }
            return builder;
          }
        });
    context.insertAnnotationIntrospector(
        new NopAnnotationIntrospector() {
          @Override
          public @Nullable List<PropertyName> findPropertyAliases(
              MapperConfig<?> config, Annotated member) {
            return aliases.get(member);
          }

          @Override
          public void findEnumAliases(
              MapperConfig<?> config,
              AnnotatedClass type,
              Enum<?>[] constants,
              @Nullable String[][] names) {
            if (type.hasAnnotation(EnumNaming.class)) {
              for (int i = 0; i < constants.length; i++) {
                Stream<String> declared = names[i] == null ? Stream.empty() : Stream.of(names[i]);
                names[i] =
                    Stream.concat(declared, Stream.of(constants[i].name())).toArray(String[]::new);
              }
            }
          }
        });
  }

  /** Returns the name without the annotation of each property that it renames. */
  private static Map<String, String> javaNames(DeserializationConfig config, BeanDescription bean) {
    Map<String, String> names = new HashMap<>();
    if (bean.getClassInfo().hasAnnotation(JsonNaming.class)) {
      for (BeanPropertyDefinition property : bean.findProperties()) {
        if (!property.isExplicitlyNamed()) {
          names.put(property.getName(), javaName(config, property));
        }
      }
      bean.findProperties().forEach(property -> names.values().remove(property.getName()));
    }
    return names;
  }

  /** The annotation overrides the naming strategy of the mapper, which applied instead. */
  private static String javaName(DeserializationConfig config, BeanPropertyDefinition property) {
    PropertyNamingStrategy naming = config.getPropertyNamingStrategy();
    String name = property.getInternalName();
    return naming == null ? name : naming.nameForField(config, property.getField(), name);
  }

  private static List<PropertyName> withAlias(
      DeserializationConfig config, AnnotatedMember member, String alias) {
    List<PropertyName> declared =
        config.getAnnotationIntrospector().findPropertyAliases(config, member);
    return Stream.concat(
            Objects.requireNonNullElse(declared, List.<PropertyName>of()).stream(),
            Stream.of(PropertyName.construct(alias)))
        .distinct()
        .toList();
  }

  /**
   * Jackson does not add the prefix of {@code JsonUnwrapped} to an alias, so such a name cannot be
   * read. This makes a row that has it fail.
   */
  private static void rejectPrefixedNames(
      DeserializationConfig config,
      SettableBeanProperty property,
      BeanDeserializerBuilder builder) {
    NameTransformer prefix = prefixOf(config, property.getMember());
    if (prefix == null || prefix.transform("").isEmpty()) {
      return;
    }
    unwrappedJavaNames(config, Beans.asRead(config, property.getType()))
        .map(prefix::transform)
        .forEach(name ->
            builder.addOrReplaceProperty(
                property
                    .withSimpleName(name)
                    .withValueDeserializer(new Rejection(name, property.getType().getRawClass())),
                false));
  }

  private static Stream<String> unwrappedJavaNames(
      DeserializationConfig config, BeanDescription bean) {
    return Stream.concat(
        javaNames(config, bean).values().stream(),
        bean.findProperties().stream()
            .flatMap(property -> {
              NameTransformer prefix = prefixOf(config, property.getPrimaryMember());
              return prefix == null
                  ? Stream.empty()
                  : unwrappedJavaNames(config, Beans.asRead(config, property.getPrimaryType()))
                      .map(prefix::transform);
            }));
  }

  private static @Nullable NameTransformer prefixOf(
      DeserializationConfig config, @Nullable AnnotatedMember member) {
    return member == null
        ? null
        : config.getAnnotationIntrospector().findUnwrappingNameTransformer(config, member);
  }

  private static final class Rejection extends ValueDeserializer<Object> {
    private final String name;
    private final Class<?> type;

    Rejection(String name, Class<?> type) {
      this.name = name;
      this.type = type;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
      return context.reportInputMismatch(
          type,
          "the property %s was stored without the @JsonNaming of %s; to read it, override that annotation with a mix-in that has a plain @JsonNaming",
          name,
          type.getName());
    }
  }
}
