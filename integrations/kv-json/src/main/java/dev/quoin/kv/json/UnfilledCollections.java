package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;

/**
 * Finds a stored collection that a mapper has skipped, because only its getter leads to its field.
 * The default mapper adds the elements to what such a getter returns. Another mapper cannot be made
 * to, since that would break its classes with computed collections. Thread-safe.
 */
final class UnfilledCollections {
  /** The classes with such a getter that the mapper has read. Most mappers have none. */
  private final Set<Class<?>> suspects = ConcurrentHashMap.newKeySet();

  JacksonModule module() {
    return new SimpleModule(UnfilledCollections.class.getName())
        .setDeserializerModifier(
            new ValueDeserializerModifier() {
              @Override
              public BeanDeserializerBuilder updateBuilder(
                  DeserializationConfig config,
                  BeanDescription.Supplier bean,
                  BeanDeserializerBuilder builder) {
                if (!config.isEnabled(MapperFeature.USE_GETTERS_AS_SETTERS)
                    && !bean.isRecordType()
                    && bean.get().findProperties().stream()
                        .anyMatch(each -> mayBeUnfilled(bean.get(), each))) {
                  suspects.add(bean.getBeanClass());
                  Sighting.expect(builder);
                }
                return builder;
              }
            });
  }

  private static boolean mayBeUnfilled(BeanDescription bean, BeanPropertyDefinition property) {
    return property.getMutator() == null
        && property.getPrimaryType().isContainerType()
        && StreamSupport.stream(bean.getClassInfo().fields().spliterator(), false)
            .anyMatch(field -> property.getRawPrimaryType().isAssignableFrom(field.getRawType()));
  }

  /** Throws, naming the property, if a value lacks the elements that its JSON has for one. */
  void check(ObjectMapper mapper, LostProperties classes, @Nullable Object value, Bytes json) {
    if (suspects.isEmpty()) {
      return;
    }
    classes
        .objectsIn(value)
        .forEach((type, objects) -> {
          if (!suspects.contains(type)) {
            return;
          }
          ClassShape shape = classes.shapeOf(type);
          shape.unsettable.forEach((name, getter) -> {
            if (objects.stream().allMatch(each -> returnsEmptyField(shape, getter, each))
                && hasElements(JsonTrees.read(mapper, json), name)) {
              throw new UncheckedIOException(
                  new IOException(
                      "the mapper cannot fill the property %s of %s; add a setter, or start the mapper from JsonCodec.mapperBuilder()"
                          .formatted(name, type.getName())));
            }
          });
        });
  }

  @SuppressWarnings("ReferenceEquality") // A computed collection is another object.
  private static boolean returnsEmptyField(ClassShape shape, AnnotatedMember getter, Object owner) {
    Object result = getter.getType().isContainerType() ? LostProperties.read(getter, owner) : null;
    boolean isEmpty =
        (result instanceof Collection<?> elements && elements.isEmpty())
            || (result instanceof Map<?, ?> map && map.isEmpty());
    return isEmpty
        && shape.unknownFields.stream()
            .anyMatch(field -> LostProperties.read(field, owner) == result);
  }

  private static boolean hasElements(JsonNode json, String name) {
    return json.findValues(name).stream().anyMatch(each -> each.isContainer() && !each.isEmpty());
  }
}
