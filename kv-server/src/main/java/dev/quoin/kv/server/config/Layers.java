package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.internal.text.EditDistance;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Merges the defaults, the user's file and the environment, in increasing order of precedence. */
final class Layers {
  /** The root block of all settings. */
  static final String ROOT = "quoin";

  private static final String LISTENERS = ROOT + ".listeners";
  private static final String DEFAULT_LISTENER = LISTENERS + ".main";
  private static final String REFERENCE = "reference.conf";

  /** Sets the default endpoint of listeners. Unlike other variables, the file overrides it. */
  private static final String DEFAULT_ENDPOINT = "QUOIN_DEFAULT_ENDPOINT";

  private final Config userConfig;

  private Layers(Config userConfig) {
    this.userConfig = userConfig;
  }

  static Layers file(Path file) {
    return new Layers(ConfigSource.parse(file, 0));
  }

  static Layers text(String text, String origin) {
    return new Layers(ConfigSource.parse(text, origin));
  }

  static Layers values(Map<String, String> settings, String origin) {
    try {
      return new Layers(ConfigFactory.parseMap(settings, origin));
    } catch (ConfigException e) {
      throw ConfigSource.malformed(e);
    }
  }

  /**
   * Returns the defaults. The resource is in this package, because other libraries may have a
   * {@code reference.conf} at the root of the class path.
   */
  static Config reference() {
    InputStream in = Objects.requireNonNull(Layers.class.getResourceAsStream(REFERENCE));
    try (Reader reader = new InputStreamReader(in, StandardCharsets.UTF_8)) {
      return ConfigFactory.parseReader(
          reader, ConfigParseOptions.defaults().setOriginDescription(REFERENCE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean isDefault(ConfigOrigin origin) {
    return origin.filename() == null && origin.description().startsWith(REFERENCE);
  }

  /** Returns the merged settings, with the given environment applied. */
  Settings withEnvironment(Map<String, String> environment) {
    Config reference = reference();
    String endpoint = environment.get(DEFAULT_ENDPOINT);
    if (endpoint != null) {
      reference =
          reference.withValue(
              DEFAULT_LISTENER + ".endpoint",
              ConfigValueFactory.fromAnyRef(endpoint, "variable " + DEFAULT_ENDPOINT));
    }
    Set<String> blocks = reference.getObject(ROOT).keySet();
    String text = userConfig.root().render(ConfigRenderOptions.concise());
    checkTopLevelKeys();
    try {
      Config merged =
          resolved(reference, environment)
              .withOnlyPath(ROOT)
              .resolve(ConfigResolveOptions.noSystem());
      merged = withListeners(merged, reference);
      return new Settings(
          ROOT, new Variables(environment).applyTo(merged, blocks, text).getConfig(ROOT));
    } catch (ConfigException e) {
      throw ConfigSource.malformed(e);
    }
  }

  private Config resolved(Config reference, Map<String, String> environment) {
    return userConfig
        .withFallback(reference.withoutPath(LISTENERS))
        .withFallback(ConfigValueFactory.fromMap(environment, "the environment"))
        // Substitutions outside the quoin block may be meant for another program.
        .resolve(ConfigResolveOptions.noSystem().setAllowUnresolved(true));
  }

  /** Returns the user's values outside the quoin block that no substitution uses, by path. */
  Map<String, ConfigValue> outside(Map<String, String> environment) {
    String text = userConfig.root().render(ConfigRenderOptions.concise());
    Map<String, ConfigValue> found = new TreeMap<>();
    resolved(reference(), environment)
        .root()
        .forEach((name, value) -> {
          if (!name.equals(ROOT) && userConfig.root().containsKey(name)) {
            collect(name, value, text, found);
          }
        });
    return found;
  }

  private static void collect(
      String path, ConfigValue value, String text, Map<String, ConfigValue> found) {
    if (text.contains("${" + path + "}") || text.contains("${?" + path + "}")) {
      return;
    }
    if (!(value instanceof ConfigObject block)) {
      found.put(path, value);
      return;
    }
    try {
      block.forEach((name, inner) -> collect(path + "." + name, inner, text, found));
    } catch (ConfigException.NotResolved e) {
      // The block extends one that only another program defines.
    }
  }

  /** Uses the default listener as a template for the user's listeners, or alone if none exist. */
  private static Config withListeners(Config merged, Config reference) {
    if (!merged.hasPathOrNull(LISTENERS)) {
      return merged.withFallback(reference.withOnlyPath(LISTENERS));
    }
    if (merged.getIsNull(LISTENERS) || !(merged.getValue(LISTENERS) instanceof ConfigObject own)) {
      throw Settings.error(
          "%s must be a block that contains one block per listener".formatted(LISTENERS));
    }
    Config template = reference.getConfig(DEFAULT_LISTENER);
    Config all = merged;
    for (String name : own.keySet()) {
      all = all.withFallback(template.atPath(LISTENERS + "." + ConfigUtil.quoteString(name)));
    }
    return all;
  }

  /**
   * Rejects top-level keys if the quoin block is missing, or if they look like a misspelling of
   * "quoin". Other keys are allowed, for substitutions or for other programs.
   */
  private void checkTopLevelKeys() {
    boolean given = userConfig.root().containsKey(ROOT);
    userConfig
        .root()
        .forEach((name, value) -> {
          if (!given || EditDistance.of(name, ROOT) == 1) {
            throw Settings.error(
                "%s: unknown top-level key %s; settings belong in the block quoin { … }"
                    .formatted(Settings.place(value.origin()), name));
          }
        });
  }
}
