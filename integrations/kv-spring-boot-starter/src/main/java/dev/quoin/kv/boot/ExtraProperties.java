package dev.quoin.kv.boot;

import dev.quoin.kv.opener.StoreOpener;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/**
 * The properties that are not in {@link QuoinProperties}, because a new component would break the
 * record patterns of applications. This handler binds them along with that record, so that Spring
 * Boot does not reject them as unknown.
 */
final class ExtraProperties extends AbstractBindHandler {
  static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("quoin");

  /** The settings of kv-jcache that the starter passes to Spring Boot's JCache manager. */
  static final List<String> JCACHE =
      List.of(
          "quoin.keyspace",
          "quoin.default-ttl-seconds",
          "quoin.bounded-caches",
          "quoin.max-entries",
          "quoin.max-bytes",
          "quoin.trusted-classes");

  private static final List<String> NAMES =
      List.of(
          QuoinBreakers.PROPERTY,
          "quoin.token-file",
          "quoin.password-file",
          "quoin.tls.ca",
          "quoin.tls.certificate",
          "quoin.tls.key",
          "quoin.cache.timeout",
          "quoin.cache.fallback",
          "quoin.cache.near-max-staleness",
          "quoin.cache.near-max-entries",
          "quoin.cache.max-entries",
          "quoin.cache.max-bytes",
          "quoin.cache.transaction-aware",
          "quoin.cache.format");

  ExtraProperties(BindHandler parent) {
    super(parent);
  }

  /** Returns an opener that reads the environment, under any spelling that Spring Boot accepts. */
  static StoreOpener opener(QuoinProperties properties, Environment environment) {
    Binder binder = Binder.get(environment);
    return new StoreOpener(name ->
        switch (name) {
          case "quoin.username" -> Objects.requireNonNullElse(properties.username(), "");
          case "quoin.password" -> Objects.requireNonNullElse(properties.password(), "");
          case "quoin.token" -> Objects.requireNonNullElse(properties.token(), "");
          case "quoin.timeout" -> properties.timeout();

          case "quoin.engine" -> properties.engine();
          default -> binder.bind(name, String.class).orElse("");
        });
  }

  @Override
  public <T> @Nullable Bindable<T> onStart(
      ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
    if (name.equals(PREFIX)) {
      Stream.concat(NAMES.stream(), JCACHE.stream())
          .forEach(each -> context.getBinder().bind(each, Bindable.of(String.class), this));
      context.getBinder().bind(MemberProperties.PREFIX, Bindable.of(MemberProperties.class), this);
      context.getBinder().bind(ServeProperties.PREFIX, Bindable.of(ServeProperties.class), this);
    }
    return super.onStart(name, target, context);
  }
}
