package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigUtil;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.internal.HeapShare;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a node, for {@link dev.quoin.kv.server.NodeBuilder#settings}. Unlike a
 * {@link NodeConfig}, they record which values the user has set, so that a component chosen in code
 * can replace a default, and they include {@code quoin.cluster.consensus}. Immutable.
 *
 * <p>The factory methods throw a {@link dev.quoin.kv.KvException} with the code {@code
 * INVALID_ARGUMENT}, whose message gives the location, the value and what was expected.
 */
public final class NodeSettings {
  static final String CONSENSUS = "consensus";

  /** A setting that a choice in code can replace. */
  private record Replaceable(Object value, List<String> path) {
    Replaceable(Object value, String... path) {
      this(value, List.of(path));
    }

    String name() {
      return Layers.ROOT + "." + String.join(".", path);
    }
  }

  /** Derives the values that depend on the heap, and on the store if that is already open. */
  private interface Reader {
    NodeConfig apply(HeapShare heap, @Nullable StoreConfig served);
  }

  private final NodeConfig config;
  private final Reader sized;
  private final String consensus;
  private final ExtraSettings extra;
  private final Set<String> set = new HashSet<>();
  private final List<String> misplaced = new ArrayList<>();
  private final List<String> unused = new ArrayList<>();

  private NodeSettings(
      Reader sized, String consensus, ExtraSettings extra, Predicate<Replaceable> isSet) {
    this.extra = extra;
    this.sized = sized;
    this.config = sized.apply(HeapShare.WHOLE, null);
    this.consensus = consensus;
    List<Replaceable> all = new ArrayList<>();
    all.add(new Replaceable(config.store().engine(), "store", "engine"));
    all.add(new Replaceable(config.store().data(), "store", "data"));
    all.add(new Replaceable(config.store().durability(), "store", "durability"));
    all.add(new Replaceable(config.store().valueLimitBytes(), "store", "value-limit"));
    config
        .listeners()
        .forEach(
            it -> all.add(new Replaceable(it.transport(), "listeners", it.name(), "transport")));
    all.add(new Replaceable(config.security().audit(), "security", "enabled"));
    all.add(new Replaceable(consensus, "cluster", CONSENSUS));
    if (config.cluster() != null) {
      all.add(new Replaceable(config.cluster().peerTransport(), "cluster", "peer", "transport"));
    }
    all.stream().filter(isSet).forEach(it -> set.add(it.name()));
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

  /**
   * Returns the settings of a configuration. A value counts as set unless it is a default that one
   * of {@link NodeConfig}'s factory methods has filled in.
   */
  public static NodeSettings of(NodeConfig config) {
    return new NodeSettings(
        (heap, served) -> config,
        ConsensusFactory.DEFAULT_NAME,
        ExtraSettings.DEFAULTS,
        it -> !it.path.equals(List.of("cluster", CONSENSUS)) && !DefaultValues.contains(it.value));
  }

  private static NodeSettings of(
      Layers layers, @Nullable Path file, Map<String, String> environment) {
    Settings settings = layers.withEnvironment(environment);
    NodeSettings read =
        new NodeSettings(
            (heap, served) -> NodeConfig.read(settings.unread(), environment, heap, served),
            settings.unread().block("cluster").text(CONSENSUS),
            ExtraSettings.read(settings.unread(), file, environment),
            it -> settings.isSet(ConfigUtil.joinPath(it.path)));
    read.misplaced.addAll(
        MisplacedSettings.find(layers.outside(environment), settings, read.config));
    read.unused.addAll(layers.missingIncludes());
    read.unused.addAll(UnusedSettings.find(settings, read.config));
    return read;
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
    return heap.equals(HeapShare.WHOLE) ? config : sized.apply(heap, null);
  }

  NodeConfig serving(StoreConfig store, HeapShare heap) {
    return sized.apply(heap, store);
  }

  ExtraSettings extra() {
    return extra;
  }

  NodeSettings with(ExtraSettings other) {
    NodeSettings copy = new NodeSettings(sized, consensus, other, it -> set.contains(it.name()));
    copy.misplaced.addAll(misplaced);
    copy.unused.addAll(unused);
    return copy;
  }

  /** Returns {@code quoin.cluster.consensus}. */
  public String consensus() {
    return consensus;
  }

  /**
   * Returns whether the user has set a value that code can also choose: the engine, the directory,
   * the durability, the value limit, a transport or the consensus. Also answers for {@code
   * quoin.security.enabled}.
   *
   * @param path the setting's name, such as {@code quoin.store.engine}
   */
  public boolean isSet(String path) {
    return set.contains(path);
  }

  /** Returns a message for each setting that is written outside the {@code quoin} block. */
  public List<String> misplaced() {
    return List.copyOf(misplaced);
  }

  /**
   * Returns messages about the settings that have no effect because of other settings, and about
   * included files that do not exist.
   */
  public List<String> unused() {
    return List.copyOf(unused);
  }
}
