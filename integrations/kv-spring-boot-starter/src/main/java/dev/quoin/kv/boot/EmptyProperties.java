package dev.quoin.kv.boot;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Lets a profile unset a {@code quoin.*} property with an empty value. Spring Boot converts that to
 * null for an enum or a duration, and would then reject the property as unknown.
 */
final class EmptyProperties extends AbstractBindHandler {
  EmptyProperties(BindHandler parent) {
    super(parent);
  }

  @Override
  public void onFinish(
      ConfigurationPropertyName name,
      Bindable<?> target,
      BindContext context,
      @Nullable Object result)
      throws Exception {
    Class<?> type = target.getType().toClass();
    if (result == null
        && ExtraProperties.PREFIX.isAncestorOf(name)
        && (type.isEnum() || type == Duration.class)) {
      // Binding the text marks the property as known.
      context.getBinder().bind(name, Bindable.of(String.class), this);
    }
    super.onFinish(name, target, context, result);
  }
}
