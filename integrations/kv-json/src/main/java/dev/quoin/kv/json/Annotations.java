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
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the annotations that {@link PolymorphicJsonCodec} honors. */
final class Annotations extends JacksonAnnotationIntrospector {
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
  public boolean hasIgnoreMarker(AnnotatedMember member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return super.hasIgnoreMarker(member)
        || (isPlain && property != null && property.access() == JsonProperty.Access.WRITE_ONLY);
  }

  /** Names the parameters of a creator that was compiled with {@code -parameters}. */
  @Override
  public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
    if (member instanceof AnnotatedParameter argument
        && _findAnnotation(argument.getOwner(), JsonCreator.class) != null) {
      Parameter parameter =
          ((Executable) argument.getOwner().getMember()).getParameters()[argument.getIndex()];
      if (parameter.isNamePresent()) {
        return parameter.getName();
      }
    }
    return super.findImplicitPropertyName(member);
  }
}
