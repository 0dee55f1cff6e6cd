package dev.quoin.kv.opener.serialization;

import java.io.ObjectInputFilter;
import java.util.Collection;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Matches classes against the patterns of {@link ObjectInputFilter.Config#createFilter}. */
public final class ClassPatterns {
  private ClassPatterns() {}

  /**
   * Returns whether the first pattern that matches a class allows it.
   *
   * @throws IllegalArgumentException if a pattern is malformed
   */
  public static Predicate<Class<?>> allowing(Collection<String> patterns) {
    ObjectInputFilter filter =
        ObjectInputFilter.Config.createFilter(
            patterns.stream().map(String::strip).collect(Collectors.joining(";")));
    return type ->
        filter != null
            && filter.checkInput(new ClassInfo(type)) == ObjectInputFilter.Status.ALLOWED;
  }

  /** Asks a filter about a class alone. */
  private record ClassInfo(Class<?> serialClass) implements ObjectInputFilter.FilterInfo {
    @Override
    public long arrayLength() {
      return -1;
    }

    @Override
    public long depth() {
      return 1;
    }

    @Override
    public long references() {
      return 0;
    }

    @Override
    public long streamBytes() {
      return 0;
    }
  }
}
