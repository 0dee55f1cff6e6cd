package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.annotation.Annotation;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedWithParams;

/** Selects the annotations that {@link PolymorphicJsonCodec} honors. */
final class Annotations extends AnnotationMeanings {
  private static final long serialVersionUID = 1L;

  /** These would replace the checksum, or change a form that it cannot see. */
  private static final Set<Class<?>> NEVER = Set.of(JsonTypeInfo.class, JsonFormat.class);

  /** These keep secrets out of the store, and end cycles. */
  private static final Set<Class<?>> ALWAYS =
      Set.of(
          JsonIgnore.class,
          JsonIgnoreProperties.class,
          JsonIgnoreType.class,
          JsonIncludeProperties.class,
          JsonFilter.class,
          JsonSerialize.class,
          JsonBackReference.class,
          JsonManagedReference.class);

  private final boolean isPlain;

  Annotations(boolean isPlain) {
    this.isPlain = isPlain;
  }

  private boolean applies(Class<?> annotation) {
    return isPlain ? ALWAYS.contains(annotation) : !NEVER.contains(annotation);
  }

  @Override
  protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> type) {
    return applies(type) ? super._findAnnotation(element, type) : null;
  }

  @Override
  protected boolean _hasOneOf(Annotated element, Class<? extends Annotation>[] types) {
    return Stream.of(types)
        .anyMatch(type -> (!isPlain || applies(type)) && element.hasAnnotation(type));
  }

  @Override
  public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return super.hasIgnoreMarker(config, member)
        || (isPlain && property != null && property.access() == JsonProperty.Access.WRITE_ONLY);
  }

  /**
   * Takes the names that {@code -parameters} has recorded only for a creator. A class with any
   * other constructor is stored in the plain form.
   */
  @Override
  protected @Nullable String _findImplicitName(AnnotatedWithParams creator, int index) {
    return _findAnnotation(creator, JsonCreator.class) == null
        ? null
        : super._findImplicitName(creator, index);
  }
}
