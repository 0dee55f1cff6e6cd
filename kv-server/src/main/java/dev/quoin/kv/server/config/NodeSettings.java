package dev.quoin.kv.server.config;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a node, for {@link dev.quoin.kv.server.NodeBuilder#settings}. Unlike a
 * {@link NodeConfig}, they keep their source, so that a node can derive sizes from its part of the
 * heap, and report settings that have no effect. Immutable.
 *
 * <p>The factory methods throw a {@link dev.quoin.kv.KvException} with the code {@code
 * INVALID_ARGUMENT}, whose message gives the location, the value and what was expected.
 */
public final class NodeSettings {
  /**
   * What settings were read from.
   *
   * @param file the configuration file, or null if they have none
   */
  private record Source(
      Settings settings,
      @Nullable Path file,
      Map<String, String> environment,
      List<String> misplaced,
      List<String> unused) {}

  private final NodeConfig config;
  private final LoggingConfig logging;

  /** Null if the application has supplied a {@link NodeConfig}. */
  private final @Nullable Source source;

  private NodeSettings(NodeConfig config, LoggingConfig logging, @Nullable Source source) {
    this.config = config;
    this.logging = logging;
    this.source = source;
  }

  /**
   * Reads a configuration file. Environment variables override the file, and defaults fill in the
   * rest.
   *
   * @param environment the variables by name, as from {@link System#getenv()}
   */
  public static NodeSettings read(Path file, Map<String, String> environment) {
    return of(Layers.file(file), file, environment);
  }

  /**
   * Like {@link #read}, but parses a string.
   *
   * @param origin a name for the text's source, used in error messages
   */
  public static NodeSettings parse(String text, String origin, Map<String, String> environment) {
    return of(Layers.text(text, origin), null, environment);
  }

  /**
   * Like {@link #parse}, but takes the values by path, such as {@code quoin.store.data}. They are
   * used literally, without substitutions.
   */
  public static NodeSettings of(
      Map<String, String> values, String origin, Map<String, String> environment) {
    return of(Layers.values(values, origin), null, environment);
  }

  /** Returns the settings of a configuration. */
  public static NodeSettings of(NodeConfig config) {
    return new NodeSettings(config, LoggingConfig.DEFAULTS, null);
  }

  private static NodeSettings of(
      Layers layers, @Nullable Path file, Map<String, String> environment) {
    Settings settings = layers.withEnvironment(environment);
    NodeConfig config = NodeConfig.read(settings.unread(), environment, HeapShare.WHOLE, null);
    List<String> misplaced = MisplacedSettings.find(layers.outside(environment), settings, config);
    List<String> unused = UnusedSettings.find(settings, config);
    return new NodeSettings(
        config,
        LoggingConfig.read(settings.unread().block("logging")),
        new Source(settings, file, environment, List.copyOf(misplaced), List.copyOf(unused)));
  }

  /** Returns the values, with defaults for those that are not set. */
  public NodeConfig config() {
    return config;
  }

  /**
   * Like {@link #config()}, but derives the sizes that are {@code auto} from a part of the heap.
   */
  public NodeConfig config(long memoryBytes) {
    HeapShare heap = new HeapShare(memoryBytes);
    return heap.equals(HeapShare.WHOLE) ? config : derive(heap, null);
  }

  /** Derives the values that depend on the heap, and on the store if that is already open. */
  NodeConfig derive(HeapShare heap, @Nullable StoreConfig served) {
    return source == null
        ? config
        : NodeConfig.read(source.settings.unread(), source.environment, heap, served);
  }

  /** Returns {@code quoin.logging}. */
  @Internal
  public LoggingConfig logging() {
    return logging;
  }

  /** Returns a copy without {@code quoin.logging}, for a process that has applied it. */
  @Internal
  public NodeSettings withoutLogging() {
    return new NodeSettings(config, LoggingConfig.DEFAULTS, source);
  }

  /** Lists all settings as they were read, without reading the file again. */
  @Internal
  public List<EffectiveSetting> effective() {
    return source == null ? List.of() : source.settings.unread().effective();
  }

  /** Reads the founders from the configuration file again, and returns none without one. Blocks. */
  @Internal
  public Map<String, Endpoint> currentFounders() {
    // A pipe cannot be read twice.
    if (source == null || source.file == null || !Files.isRegularFile(source.file)) {
      return Map.of();
    }
    try {
      return ClusterConfig.founders(
          Layers.file(source.file)
              .withEnvironment(source.environment)
              .block("cluster")
              .block("founders"));
    } catch (KvException e) {
      System.getLogger(NodeSettings.class.getName())
          .log(System.Logger.Level.WARNING, "cannot read the founders again: " + e.getMessage());
      return Map.of();
    }
  }

  /** Returns a message for each setting that is written outside the {@code quoin} block. */
  public List<String> misplaced() {
    return source == null ? List.of() : source.misplaced;
  }

  /** Returns messages about the settings that have no effect because of other settings. */
  public List<String> unused() {
    return source == null ? List.of() : source.unused;
  }
}
