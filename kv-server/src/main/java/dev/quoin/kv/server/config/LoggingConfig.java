package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.internal.Internal;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The log of {@code kv server} ({@code quoin.logging}). Immutable.
 *
 * @param isJson whether each line is a JSON object
 * @param level the level of the components without one of their own, or null if it is not set
 * @param levels the levels of single components
 */
@Internal
public record LoggingConfig(boolean isJson, @Nullable Level level, Map<Component, Level> levels) {
  /** The configuration if nothing is set. */
  public static final LoggingConfig DEFAULTS = new LoggingConfig(false, null, Map.of());

  private static final List<String> LEVELS = List.of("error", "warn", "info", "debug");

  /** A source of log lines. */
  public enum Component {
    NODE,
    CLUSTER,
    STORAGE,
    BACKUP,
    SECURITY,
    NETWORK,
    RAFT,
    LIBRARIES;

    /** Returns the name in the settings and in the log. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the level of a component. {@code usual} applies if {@link #level} is not set. */
  public Level levelOf(Component component, Level usual) {
    Level general = level == null ? usual : level;
    // MicroRaft warns of every late vote.
    return levels.getOrDefault(
        component,
        switch (component) {
          case RAFT -> Level.ERROR;
          case LIBRARIES -> general == Level.ERROR ? general : Level.WARNING;
          default -> general;
        });
  }

  /** Warns if anything is set, for a node that runs inside an application. */
  public void warnIfSet() {
    if (!equals(DEFAULTS)) {
      System.getLogger(LoggingConfig.class.getName())
          .log(
              Level.WARNING,
              "quoin.logging has no effect outside 'kv server'; configure the logger dev.quoin.kv in the application");
    }
  }

  static LoggingConfig read(Settings settings) {
    boolean isJson = choice(settings, "format", List.of("text", "json")).equals("json");
    Level level = level(settings, "level", LEVELS);
    Settings block = settings.block("levels");
    Map<Component, Level> levels = new EnumMap<>(Component.class);
    for (Component component : Component.values()) {
      if (!block.text(component.label()).isEmpty()) {
        // The debug output of libraries contains requests, with their credentials and values.
        boolean isLibrary = component == Component.RAFT || component == Component.LIBRARIES;
        levels.put(
            component,
            level(
                block,
                component.label(),
                isLibrary ? LEVELS.subList(0, LEVELS.indexOf("debug")) : LEVELS));
      }
    }
    block.rejectUnknown();
    settings.rejectUnknown();
    return new LoggingConfig(isJson, settings.isSet("level") ? level : null, Map.copyOf(levels));
  }

  private static Level level(Settings settings, String name, List<String> choices) {
    String text = choice(settings, name, choices);
    return text.equals("warn") ? Level.WARNING : Level.valueOf(text.toUpperCase(Locale.ROOT));
  }

  /** Ignores case, because the log itself shows levels in capitals. */
  private static String choice(Settings settings, String name, List<String> choices) {
    String text = settings.text(name).toLowerCase(Locale.ROOT);
    return choices.contains(text) ? text : settings.oneOf(name, choices);
  }
}
