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
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.EditDistance;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** What the user wrote, to be laid over the defaults and under the environment. */
final class Layers {
  /** The block that all settings are in. */
  static final String ROOT = "quoin";

  private static final String LISTENERS = ROOT + ".listeners";
  private static final String DEFAULT_LISTENER = LISTENERS + ".main";
  private static final String REFERENCE = "reference.conf";

  /** Replaces the default endpoint of listeners. Unlike other variables, it yields to the file. */
  private static final String DEFAULT_ENDPOINT = "QUOIN_DEFAULT_ENDPOINT";

  private final Config written;

  private Layers(Config written) {
    this.written = written;
  }

  static Layers file(Path file) {
    ConfigParseOptions options = ConfigParseOptions.defaults().setAllowMissing(false);
    String text = rawText(file);
    refuseOddText(file, text);
    try {
      return new Layers(ConfigFactory.parseFile(file.toFile(), options));
    } catch (ConfigException.IO e) {
      throw refused("the configuration file " + file + " cannot be read: " + e.getMessage(), e);
    } catch (ConfigException e) {
      throw malformed(e, text);
    }
  }

  private static String rawText(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // The parser says why it cannot be read.
      return "";
    }
  }

  /** The parser quotes the text it stumbled over, which may be on the line before. */
  private static KvException malformed(ConfigException failure, String text) {
    ConfigOrigin origin = failure.origin();
    if (origin != null
        && text.lines()
            .skip(Math.max(0, origin.lineNumber() - 2))
            .limit(2)
            .anyMatch(Secrets::occurIn)) {
      return KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the configuration is malformed: "
              + Settings.place(origin)
              + ": a syntax error next to a secret (expected: HOCON, with the secret in double"
              + " quotes)");
    }
    return refused("the configuration is malformed: " + failure.getMessage(), failure);
  }

  /** Some programs save text so that the parser takes it for no word, or for one long comment. */
  private static void refuseOddText(Path file, String text) {
    boolean utf16 = text.startsWith("\u00fe\u00ff") || text.startsWith("\u00ff\u00fe");
    if (utf16 || (text.indexOf('\r') >= 0 && text.indexOf('\n') < 0)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the configuration file %s has %s (expected: UTF-8 and line feeds; save it so)"
              .formatted(file, utf16 ? "UTF-16" : "carriage returns for line ends"));
    }
  }

  static Layers text(String text, String origin) {
    ConfigParseOptions options = ConfigParseOptions.defaults().setOriginDescription(origin);
    try {
      return new Layers(ConfigFactory.parseString(text, options));
    } catch (ConfigException e) {
      throw malformed(e, text);
    }
  }

  /**
   * Returns the defaults alone. They stand in this package, as other libraries of an application
   * may have a {@code reference.conf} of their own at the root.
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

  /** Returns all settings there are, with what the environment says. */
  Settings under(Map<String, String> environment) {
    Config reference = reference();
    String endpoint = environment.get(DEFAULT_ENDPOINT);
    if (endpoint != null) {
      reference =
          reference.withValue(
              DEFAULT_LISTENER + ".endpoint",
              ConfigValueFactory.fromAnyRef(endpoint, "variable " + DEFAULT_ENDPOINT));
    }
    Set<String> blocks = reference.getObject(ROOT).keySet();
    String text = written.root().render(ConfigRenderOptions.concise());
    refuseStrangers();
    try {
      Config merged =
          written
              .withFallback(reference.withoutPath(LISTENERS))
              .withFallback(ConfigValueFactory.fromMap(environment, "the environment"))
              // What is beside our block may refer to what only another program knows.
              .resolve(ConfigResolveOptions.noSystem().setAllowUnresolved(true))
              .withOnlyPath(ROOT)
              .resolve(ConfigResolveOptions.noSystem());
      merged = withListeners(merged, reference);
      return new Settings(
          ROOT, new Variables(environment).over(merged, blocks, text).getConfig(ROOT));
    } catch (ConfigException e) {
      throw refused("the configuration is malformed: " + e.getMessage(), e);
    }
  }

  /**
   * Beside the user's own listeners there is no default one, but it fills in what they leave out.
   */
  private static Config withListeners(Config merged, Config reference) {
    if (!merged.hasPathOrNull(LISTENERS)) {
      return merged.withFallback(reference.withOnlyPath(LISTENERS));
    }
    if (merged.getIsNull(LISTENERS) || !(merged.getValue(LISTENERS) instanceof ConfigObject own)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: no block (expected: a block for each listener)".formatted(LISTENERS));
    }
    Config template = reference.getConfig(DEFAULT_LISTENER);
    Config all = merged;
    for (String name : own.keySet()) {
      all = all.withFallback(template.atPath(LISTENERS + "." + ConfigUtil.quoteString(name)));
    }
    return all;
  }

  /**
   * What stands beside our block is the user's own, for substitutions or for other programs, but
   * not if its name is ours with a typing error.
   */
  private void refuseStrangers() {
    boolean given = written.root().containsKey(ROOT);
    written
        .root()
        .forEach(
            (name, value) -> {
              if (!given || EditDistance.of(name, ROOT) == 1) {
                throw KvException.notApplied(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s: %s (expected: a block quoin { … })"
                        .formatted(Settings.place(value.origin()), name));
              }
            });
  }

  private static KvException refused(String message, ConfigException cause) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message, cause);
  }
}
