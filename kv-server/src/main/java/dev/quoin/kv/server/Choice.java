package dev.quoin.kv.server;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of factories whose first element the application has chosen, so that the node
 * must use it. It is a list because {@link NodeParts} is a public record and cannot gain
 * components.
 */
final class Choice<T> extends AbstractList<T> {
  private final Layer.Chosen<T> chosen;
  private final List<T> all = new ArrayList<>();

  /**
   * Puts {@code chosen} before the available factories.
   *
   * @param source the module or method that made the choice, for error messages
   * @param layer what is chosen, such as "engine"
   */
  Choice(String source, String layer, T chosen, List<T> available) {
    this(new Layer.Chosen<>(source, chosen, false), layer, available);
  }

  Choice(Layer.Chosen<T> chosen, String layer, List<T> available) {
    Choice<T> earlier = in(available);
    if (earlier != null) {
      throw Layer.bothChoose(earlier.chosen.source(), chosen.source(), layer);
    }
    this.chosen = chosen;
    all.add(chosen.factory());
    all.addAll(available);
  }

  /** Returns the choice among the factories, or null if none was made. */
  static <T> @Nullable Choice<T> in(List<T> factories) {
    return factories instanceof Choice<T> choice ? choice : null;
  }

  /** Returns an immutable copy that keeps the choice, if there is one. */
  static <T> List<T> copyOf(List<T> factories) {
    return factories instanceof Choice ? factories : List.copyOf(factories);
  }

  Layer.Chosen<T> chosen() {
    return chosen;
  }

  @Override
  public T get(int index) {
    return all.get(index);
  }

  @Override
  public int size() {
    return all.size();
  }
}
