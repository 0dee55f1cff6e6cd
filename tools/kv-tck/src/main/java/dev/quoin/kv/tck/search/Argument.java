package dev.quoin.kv.tck.search;

import java.util.function.Function;

/**
 * An argument that depends on the state of the run, such as a version or a point in time.
 *
 * @param text how a program shows it
 */
record Argument<T>(String text, Function<Run, T> resolver) {
  T in(Run run) {
    return resolver.apply(run);
  }

  @Override
  public String toString() {
    return text;
  }
}
