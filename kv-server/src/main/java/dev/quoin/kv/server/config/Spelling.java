package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.internal.EditDistance;
import java.util.Collection;
import java.util.Optional;

/** Finds the word that was probably meant. */
final class Spelling {
  private Spelling() {}

  /** Returns the nearest of the words, if it is near enough to be what was meant. */
  static Optional<String> nearest(String word, Collection<String> known) {
    String nearest = null;
    int least = Math.max(2, word.length() / 3) + 1;
    for (String candidate : known) {
      int distance = EditDistance.of(word, candidate);
      if (distance < least) {
        least = distance;
        nearest = candidate;
      }
    }
    return Optional.ofNullable(nearest);
  }
}
