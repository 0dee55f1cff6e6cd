package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The implementations of one layer that a node may use: the one that the application has chosen, if
 * any, and those that a setting can name. Not thread-safe.
 */
final class Layer<F> {
  /**
   * A factory, and the module or method that chose it.
   *
   * @param isIncidental whether the source also serves another layer, so that it has an effect even
   *     on a node that lacks this one
   */
  record Chosen<F>(String source, F factory, boolean isIncidental) {}

  private final String what;
  private final Class<F> service;
  private final List<F> offered = new ArrayList<>();

  /** The factories that replace the class path, or null. */
  private @Nullable List<F> given;

  private @Nullable Chosen<F> chosen;

  /** {@code what} names the layer in errors, as in "engine". */
  Layer(String what, Class<F> service) {
    this.what = what;
    this.service = service;
  }

  /** Throws INVALID_ARGUMENT if there is a choice already. Only a builder's method may repeat. */
  void choose(String source, F factory) {
    choose(source, factory, false);
  }

  void choose(String source, F factory, boolean isIncidental) {
    if (chosen != null
        && !(chosen.source.equals(source)
            && (source.startsWith(NodeBuilder.SOURCE) || chosen.factory.equals(factory)))) {
      throw bothChoose(chosen.source, source, what);
    }
    chosen = new Chosen<>(source, Objects.requireNonNull(factory, what), isIncidental);
  }

  static KvException bothChoose(String one, String other, String what) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "%s and %s both choose the %s of the node; remove one of them".formatted(one, other, what));
  }

  @Nullable Chosen<F> chosen() {
    return chosen;
  }

  /** Makes factories available, with precedence over those on the class path. */
  void offer(Collection<? extends F> factories) {
    offered.addAll(factories);
  }

  List<F> offered() {
    return offered;
  }

  /** Takes a list of {@link NodeParts}, which replaces the class path. */
  void take(List<F> factories) {
    given = factories;
  }

  /** Returns all factories in order of precedence. */
  List<F> all() {
    List<F> all = new ArrayList<>(chosen == null ? List.of() : List.of(chosen.factory));
    all.addAll(offered);
    all.addAll(given == null ? onClassPath(service) : given);
    return all;
  }

  /** Returns the factory that a setting names, or throws INVALID_ARGUMENT. */
  F named(String setting, String name, Function<F, String> nameOf) {
    TreeMap<String, F> known = new TreeMap<>();
    all().forEach(one -> known.putIfAbsent(nameOf.apply(one), one));
    F found = known.get(name);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: %s is not on the class path (available: %s); add its jar, or merge the files in META-INF/services if you have shaded it"
              .formatted(
                  setting, name, known.isEmpty() ? "none" : String.join(", ", known.keySet())));
    }
    return found;
  }

  /** Tries the context class loader, then this class's; they can differ in a plugin or web app. */
  static <T> List<T> onClassPath(Class<T> service) {
    List<T> found = new ArrayList<>();
    ServiceLoader.load(service).forEach(found::add);
    if (found.isEmpty()) {
      ServiceLoader.load(service, Layer.class.getClassLoader()).forEach(found::add);
    }
    return found;
  }
}
