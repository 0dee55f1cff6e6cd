package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/** Keeps the meaning that annotations have in the {@linkplain StoredFormat stored format}. */
class AnnotationMeanings extends JacksonAnnotationIntrospector {
  private static final long serialVersionUID = 1L;
  private static final int MAX_DEPTH = 10;

  /** A duration is stored in seconds. Since Jackson 3.2, an integer shape means milliseconds. */
  @Override
  public JsonFormat.@Nullable Value findFormat(MapperConfig<?> config, Annotated annotated) {
    JsonFormat.Value format = super.findFormat(config, annotated);
    return format != null && format.getShape().isNumeric() && holds(annotated, Duration.class)
        ? format.withShape(JsonFormat.Shape.NUMBER)
        : format;
  }

  private static JavaType typeOf(Annotated annotated) {
    return annotated instanceof AnnotatedMethod setter && setter.getParameterCount() > 0
        ? setter.getParameterType(setter.getParameterCount() - 1)
        : annotated.getType();
  }

  /** Returns whether a member has a class, or is a container of it. */
  static boolean holds(Annotated member, Class<?> type) {
    return Stream.iterate(typeOf(member), Objects::nonNull, JavaType::getContentType)
        // A class may be a collection of itself.
        .limit(MAX_DEPTH)
        .anyMatch(each -> each.hasRawClass(type));
  }

  /** What a class omits from its content does not apply to the maps in its properties. */
  @Override
  public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
    JsonInclude.Value inclusion = super.findPropertyInclusion(config, annotated);
    return annotated instanceof AnnotatedClass type
            && !Map.class.isAssignableFrom(type.getRawType())
        ? inclusion.withContentInclusion(JsonInclude.Include.USE_DEFAULTS)
        : inclusion;
  }
}
