package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.AnnotatedWithParams;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/**
 * Uses the names that {@code -parameters} has recorded only to read a class that would otherwise be
 * unreadable. So the {@linkplain StoredFormat stored format} does not depend on that flag.
 */
final class ParameterNames extends AnnotationMeanings {
  private static final long serialVersionUID = 1L;

  /** Finds only the names that {@code ConstructorProperties} declares. */
  private static final JacksonAnnotationIntrospector DECLARED =
      new JacksonAnnotationIntrospector() {
        @Override
        protected @Nullable String _findImplicitName(AnnotatedWithParams creator, int index) {
          return null;
        }
      };

  @Override
  public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
    return member instanceof AnnotatedParameter parameter && !needsName(config, parameter)
        ? DECLARED.findImplicitPropertyName(config, member)
        : super.findImplicitPropertyName(config, member);
  }

  /**
   * In writing, a name would reorder the properties. Beside an annotation's name, it would rename
   * the getter. And a creator's only parameter would no longer receive the whole value.
   */
  private boolean needsName(MapperConfig<?> config, AnnotatedParameter parameter) {
    PropertyName annotated = findNameForDeserialization(config, parameter);
    if (config instanceof SerializationConfig || (annotated != null && !annotated.isEmpty())) {
      return false;
    }
    AnnotatedWithParams creator = parameter.getOwner();
    return creator.getParameterCount() > 1
        || findCreatorAnnotation(config, creator) == JsonCreator.Mode.PROPERTIES
        || isWrittenByProperty(
            config, Beans.annotationsOf(config, config.constructType(creator.getDeclaringClass())));
  }

  private boolean isWrittenByProperty(MapperConfig<?> config, AnnotatedClass type) {
    List<AnnotatedMember> members = new ArrayList<>();
    type.fields().forEach(members::add);
    type.memberMethods().forEach(members::add);
    return !type.getType().isEnumType()
        && findSerializer(config, type) == null
        && findSerializationConverter(config, type) == null
        && members.stream()
            .noneMatch(member ->
                Boolean.TRUE.equals(hasAsValue(config, member))
                    || Boolean.TRUE.equals(hasAnyGetter(config, member)));
  }
}
