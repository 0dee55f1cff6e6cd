package dev.quoin.kv.boot;

import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The {@code quoin.serve.*} properties.
 *
 * @param enabled whether a node serves the embedded store
 * @param settings the node's settings, by their path below {@code quoin}
 */
record ServeProperties(boolean enabled, @DefaultValue Map<String, String> settings) {
  static final String PREFIX = "quoin.serve";

  static ServeProperties of(Environment environment) {
    ServeProperties properties =
        Binder.get(environment).bindOrCreate(PREFIX, ServeProperties.class);
    if (properties.enabled) {
      MemberProperties.checkSettings(environment, PREFIX);
    }
    return properties;
  }

  /** Omits the settings, which may hold a password. */
  @Override
  public String toString() {
    return "ServeProperties[enabled=" + enabled + "]";
  }
}
