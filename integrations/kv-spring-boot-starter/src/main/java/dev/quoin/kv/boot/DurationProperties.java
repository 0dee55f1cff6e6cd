package dev.quoin.kv.boot;

import dev.quoin.kv.spi.internal.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Parses a {@code quoin.*} duration with Quoin's grammar if Spring Boot has rejected it. */
final class DurationProperties extends AbstractBindHandler {
  DurationProperties(BindHandler parent) {
    super(parent);
  }

  @Override
  public @Nullable Object onFailure(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
      throws Exception {
    if (ExtraProperties.PREFIX.isAncestorOf(name) && target.getType().toClass() == Duration.class) {
      String text = context.getBinder().bind(name, Bindable.of(String.class), this).orElse("");
      Duration time = Units.duration(text, ChronoUnit.SECONDS);
      if (time != null) {
        return time;
      }
    }
    return super.onFailure(name, target, context, error);
  }
}
