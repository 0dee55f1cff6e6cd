package dev.quoin.kv.jcache.search;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The states of a key that a near cache may serve: the last one that its client is known to have
 * seen, and all later ones.
 */
final class States<T> {
  private final List<Optional<T>> allowed = new ArrayList<>(List.of(Optional.empty()));

  Optional<T> current() {
    return allowed.getLast();
  }

  /** Records the key's state, and returns whether it has changed. */
  boolean set(Optional<T> state) {
    return !state.equals(current()) && allowed.add(state);
  }

  /** Records that the client has seen the current state. */
  void learn() {
    allowed.subList(0, allowed.size() - 1).clear();
  }

  /** Checks the result of a read that the near cache may have served. */
  void read(Object result, Predicate<Optional<T>> explains) {
    for (int i = 0; i < allowed.size(); i++) {
      if (explains.test(allowed.get(i))) {
        allowed.subList(0, i).clear();
        return;
      }
    }
    throw new AssertionError(
        "the near cache returned %s, which is older than what its client has seen (expected: one of %s)"
            .formatted(result, allowed));
  }
}
