package dev.quoin.kv.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A setting as a node would see it, safe to print.
 *
 * @param name its path, such as {@code quoin.store.data}
 * @param value its value as written; masked if it is a secret or comes from a file of its own
 * @param source {@code default}, a file and line, or a variable of the environment
 */
public record EffectiveSetting(String name, String value, String source) {
  static final String DEFAULT = "default";

  /**
   * Returns all settings, ordered by name. Their values are not validated: {@link NodeConfig#read}
   * does that.
   *
   * @param file the configuration file, or null for the defaults and the environment alone
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT if a file cannot be read or parsed, or a
   *     variable names no setting
   */
  public static List<EffectiveSetting> list(@Nullable Path file, Map<String, String> environment) {
    Layers layers = file == null ? Layers.text("", DEFAULT) : Layers.file(file);
    return layers.under(environment).effective();
  }

  /** Returns whether neither the file nor the environment sets it. */
  public boolean isDefault() {
    return source.equals(DEFAULT);
  }
}
