package dev.quoin.kv.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Sorts the components of a record and the parameters of a creator too, if a class asks for
 * alphabetic order. Jackson leaves them as they are declared, which would give a key other bytes.
 */
final class AlphabeticOrder extends ValueSerializerModifier {
  private static final long serialVersionUID = 1L;

  static SimpleModule module() {
    return new SimpleModule().setSerializerModifier(new AlphabeticOrder());
  }

  @Override
  public List<BeanPropertyWriter> orderProperties(
      SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    if (!Objects.requireNonNullElse(
        annotations.findSerializationSortAlphabetically(config, bean.getClassInfo()),
        config.isEnabled(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY))) {
      return writers;
    }
    String[] order = annotations.findSerializationPropertyOrder(config, bean.getClassInfo());
    List<String> listed = order == null ? List.of() : List.of(order);
    Set<String> unsorted =
        bean.get().findProperties().stream()
            .filter(it -> it.hasConstructorParameter() && !it.getMetadata().hasIndex())
            .filter(it -> !listed.contains(it.getName()) && !listed.contains(it.getInternalName()))
            .map(BeanPropertyDefinition::getName)
            .collect(Collectors.toSet());
    Iterator<BeanPropertyWriter> sorted =
        writers.stream()
            .filter(writer -> unsorted.contains(writer.getName()))
            .sorted(Comparator.comparing(BeanPropertyWriter::getName))
            .iterator();
    List<BeanPropertyWriter> result = new ArrayList<>(writers);
    result.replaceAll(writer -> unsorted.contains(writer.getName()) ? sorted.next() : writer);
    return result;
  }
}
