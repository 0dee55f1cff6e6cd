package dev.quoin.kv.server.config;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.annotation.Internal;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings for which {@link NodeConfig} has no component. Immutable.
 *
 * @param tokenTypes the value of {@code quoin.security.tokens.types}
 * @param currentFounders reads the founders from the configuration file again, which may block. It
 *     returns none if the node has no such file
 * @param effective lists all settings as they were read, without reading the file again
 */
@Internal
public record ExtraSettings(
    LoggingConfig logging,
    List<String> tokenTypes,
    Supplier<Map<String, Endpoint>> currentFounders,
    Supplier<List<EffectiveSetting>> effective) {
  static final ExtraSettings DEFAULTS =
      new ExtraSettings(LoggingConfig.DEFAULTS, List.of(), Map::of, List::of);

  /** Returns the part of a node's settings that its {@link NodeConfig} lacks. */
  public static ExtraSettings of(NodeSettings settings) {
    return settings.extra();
  }

  /** Returns a copy without {@code quoin.logging}, for a process that has applied it. */
  public static NodeSettings withoutLogging(NodeSettings settings) {
    ExtraSettings extra = settings.extra();
    return settings.with(
        new ExtraSettings(
            LoggingConfig.DEFAULTS, extra.tokenTypes, extra.currentFounders, extra.effective));
  }

  static ExtraSettings read(
      Settings settings, @Nullable Path file, Map<String, String> environment) {
    return new ExtraSettings(
        LoggingConfig.read(settings.block("logging")),
        SecurityConfig.tokenTypes(settings.block("security").block("tokens")),
        // A pipe cannot be read twice.
        () -> file != null && Files.isRegularFile(file) ? founders(file, environment) : Map.of(),
        settings::effective);
  }

  private static Map<String, Endpoint> founders(Path file, Map<String, String> environment) {
    try {
      return ClusterConfig.founders(
          Layers.file(file).withEnvironment(environment).block("cluster").block("founders"));
    } catch (KvException e) {
      System.getLogger(ExtraSettings.class.getName())
          .log(System.Logger.Level.WARNING, "cannot read the founders again: " + e.getMessage());
      return Map.of();
    }
  }
}
