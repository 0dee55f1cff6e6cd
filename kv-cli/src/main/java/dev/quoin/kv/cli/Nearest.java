package dev.quoin.kv.cli;

import dev.quoin.kv.spi.internal.EditDistance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds what somebody may have meant who mistyped a name. */
final class Nearest {
  /** One slip for so many letters. */
  private static final int LETTERS_A_SLIP = 3;

  private Nearest() {}

  /** Returns the known names that the fewest slips lead to; none if that would be a guess. */
  static List<String> to(String typed, Collection<String> known) {
    Map<Integer, TreeSet<String>> bySlips = new TreeMap<>();
    for (String name : known) {
      int slips = EditDistance.of(typed, name);
      if (slips <= Math.max(typed.length(), name.length()) / LETTERS_A_SLIP) {
        bySlips.computeIfAbsent(slips, any -> new TreeSet<>()).add(name);
      }
    }
    return bySlips.values().stream().findFirst().map(List::copyOf).orElse(List.of());
  }
}
