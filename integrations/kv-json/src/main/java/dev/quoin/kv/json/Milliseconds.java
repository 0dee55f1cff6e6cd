package dev.quoin.kv.json;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS;
import static com.fasterxml.jackson.annotation.JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reads a time in milliseconds if its {@link JsonFormat} writes it so. Jackson has a separate
 * setting for reading, by which it takes the number for seconds.
 */
final class Milliseconds extends SimpleModule {
  private static final long serialVersionUID = 1L;

  @Override
  public void setupModule(SetupContext context) {
    context.insertAnnotationIntrospector(
        new NopAnnotationIntrospector() {
          @Override
          public JsonFormat.@Nullable Value findFormat(MapperConfig<?> config, Annotated member) {
            JsonFormat format = member.getAnnotation(JsonFormat.class);
            return config instanceof DeserializationConfig
                    && format != null
                    && writesMillis(JsonFormat.Value.from(format), member)
                ? JsonFormat.Value.empty().withoutFeature(READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
                : null;
          }
        });
  }

  private static boolean writesMillis(JsonFormat.Value format, Annotated member) {
    Boolean writesNanos = format.getFeature(WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS);
    return writesNanos != null
        ? !writesNanos
        : format.getShape() == JsonFormat.Shape.NUMBER_INT
            && !AnnotationMeanings.holds(member, Duration.class);
  }
}
