package dev.quoin.kv.cli.command;

import dev.quoin.kv.internal.text.EditDistance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Suggests corrections for a mistyped command or option. */
final class Suggestions {
  /** A suggestion may differ from the input by one edit for every this many characters. */
  private static final int CHARACTERS_PER_EDIT = 3;

  private Suggestions() {}

  /** Returns the known names with the smallest edit distance, or an empty list if none is close. */
  static List<String> closest(String typed, Collection<String> known) {
    Map<Integer, TreeSet<String>> byDistance = new TreeMap<>();
    for (String name : known) {
      int distance = EditDistance.of(typed, name);
      if (distance <= Math.max(typed.length(), name.length()) / CHARACTERS_PER_EDIT) {
        byDistance.computeIfAbsent(distance, any -> new TreeSet<>()).add(name);
      }
    }
    return byDistance.values().stream().findFirst().map(List::copyOf).orElse(List.of());
  }
}
