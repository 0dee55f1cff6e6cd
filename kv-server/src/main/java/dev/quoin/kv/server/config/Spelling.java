package dev.quoin.kv.server.config;

import dev.quoin.kv.internal.text.EditDistance;
import java.util.Collection;
import java.util.Optional;

/** Suggests corrections for misspelled names. */
final class Spelling {
  private Spelling() {}

  /** Returns the known word with the smallest edit distance, if it is close enough. */
  static Optional<String> nearest(String word, Collection<String> known) {
    String nearest = null;
    int bestDistance = Math.max(2, word.length() / 3) + 1;
    for (String candidate : known) {
      int distance = EditDistance.of(word, candidate);
      if (distance < bestDistance) {
        bestDistance = distance;
        nearest = candidate;
      }
    }
    return Optional.ofNullable(nearest);
  }
}
