package dev.quoin.kv.internal.status;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The facts with which a node reports a requested comparison of replicas. A node forgets them when
 * it restarts.
 *
 * @param finished how many of the shards are finished
 * @param bytes the size of the entries that were compared so far
 * @param differing the shards whose replicas differ, with a sentence for each, by group
 * @param incomplete the shards that could not be compared completely, likewise
 */
public record ComparisonFacts(
    int finished,
    int shards,
    long bytes,
    Map<Long, String> differing,
    Map<Long, String> incomplete) {
  private static final String FINISHED = "comparison_finished";
  private static final String SHARDS = "comparison_shards";
  private static final String BYTES = "comparison_bytes";
  private static final String DIFFERING = "comparison_differing_";
  private static final String INCOMPLETE = "comparison_incomplete_";

  /** Adds these facts to those of a node. */
  public void write(Map<String, String> facts) {
    facts.put(FINISHED, Integer.toString(finished));
    facts.put(SHARDS, Integer.toString(shards));
    facts.put(BYTES, Long.toString(bytes));
    differing.forEach((group, sentence) -> facts.put(DIFFERING + group, sentence));
    incomplete.forEach((group, sentence) -> facts.put(INCOMPLETE + group, sentence));
  }

  /** Returns the comparison among the facts of a node, or null if there is none. */
  public static @Nullable ComparisonFacts read(Map<String, String> facts) {
    String shards = facts.get(SHARDS);
    return shards == null
        ? null
        : new ComparisonFacts(
            Integer.parseInt(facts.getOrDefault(FINISHED, "0")),
            Integer.parseInt(shards),
            Long.parseLong(facts.getOrDefault(BYTES, "0")),
            byGroup(facts, DIFFERING),
            byGroup(facts, INCOMPLETE));
  }

  private static Map<Long, String> byGroup(Map<String, String> facts, String prefix) {
    Map<Long, String> found = new TreeMap<>();
    facts.forEach((name, sentence) -> {
      if (name.startsWith(prefix)) {
        found.put(Long.parseLong(name.substring(prefix.length())), sentence);
      }
    });
    return found;
  }
}
