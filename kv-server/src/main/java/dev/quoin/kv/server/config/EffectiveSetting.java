package dev.quoin.kv.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The effective value of a setting, safe to print.
 *
 * @param name the setting's path, such as {@code quoin.store.data}
 * @param value the value as written; masked if it is a secret or comes from a {@code _FILE}
 *     variable
 * @param source {@code default}, a file and line, or an environment variable
 */
public record EffectiveSetting(String name, String value, String source) {
  static final String DEFAULT = "default";

  /**
   * Returns all settings, ordered by name. The values are not validated; use {@link
   * NodeConfig#read} for that.
   *
   * @param file the configuration file, or null to use only the defaults and the environment
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT if a file cannot be read or parsed, or a
   *     variable names an unknown setting
   */
  public static List<EffectiveSetting> list(@Nullable Path file, Map<String, String> environment) {
    Layers layers = file == null ? Layers.text("", DEFAULT) : Layers.file(file);
    return layers.withEnvironment(environment).effective();
  }

  /** Returns whether neither the file nor the environment overrides the default. */
  public boolean isDefault() {
    return source.equals(DEFAULT);
  }
}
