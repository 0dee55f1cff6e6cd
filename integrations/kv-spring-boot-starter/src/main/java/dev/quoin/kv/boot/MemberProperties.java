package dev.quoin.kv.boot;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The {@code quoin.member.*} properties. An empty value counts as not set. Each is also listed in
 * the configuration metadata.
 */
record MemberProperties(
    @DefaultValue("") String name,
    @DefaultValue("") String data,
    @DefaultValue List<String> members,
    @DefaultValue("") String bind,
    @DefaultValue("") String memory,
    @DefaultValue Tls tls,
    @DefaultValue Map<String, String> settings) {
  static final String PREFIX = "quoin.member";

  record Tls(
      @DefaultValue("") String certificate,
      @DefaultValue("") String key,
      @DefaultValue("") String ca) {
    Stream<String> files() {
      return Stream.of(certificate, key, ca);
    }
  }

  static MemberProperties of(Environment environment) {
    return Binder.get(environment).bindOrCreate(PREFIX, MemberProperties.class);
  }

  /** Rejects an unresolved placeholder, which Spring Boot would keep as a password or a path. */
  static void checkPlaceholders(Environment environment) {
    var sources = ConfigurationPropertySources.get(environment);
    checkSettings(environment, PREFIX);
    try {
      new Binder(
              sources,
              value ->
                  value instanceof String text
                      ? environment.resolveRequiredPlaceholders(text)
                      : value)
          .bindOrCreate(PREFIX, MemberProperties.class);
    } catch (BindException e) {
      throw unresolved(e.getName().toString());
    }
  }

  /** Like {@link #checkPlaceholders}, for the settings of a node below a prefix. */
  static void checkSettings(Environment environment, String prefix) {
    // One by one, because the binder would name only the map.
    new Binder(ConfigurationPropertySources.get(environment))
        .bind(prefix + ".settings", Bindable.mapOf(String.class, String.class))
        .ifBound(settings ->
            settings.forEach((path, value) -> {
              try {
                environment.resolveRequiredPlaceholders(value);
              } catch (IllegalArgumentException e) {
                throw unresolved(prefix + ".settings." + path);
              }
            }));
  }

  /** Has no cause, because Spring's exception quotes the value, which may be a secret. */
  private static StartupException unresolved(String property) {
    return new StartupException(
        property + " has a placeholder, ${…}, that cannot be resolved.",
        "Set the environment variable or the property that the placeholder names.",
        null);
  }

  /** Returns whether the application asks for a member. */
  boolean isSet() {
    return Stream.of(
            Stream.of(name, data, bind, memory),
            members.stream(),
            tls.files(),
            settings.values().stream())
        .flatMap(values -> values)
        .anyMatch(value -> !value.isBlank());
  }

  /** Omits the settings, which may hold a password. */
  @Override
  public String toString() {
    return "MemberProperties[name=" + name + ", members=" + members + "]";
  }
}
