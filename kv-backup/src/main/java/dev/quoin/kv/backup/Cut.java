package dev.quoin.kv.backup;

import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Where a backup or segment ends in the history of its store. Immutable.
 *
 * <p>The binary form is one list of pairs, in which earlier releases expect only groups and their
 * positions. They ignore groups that the layout lacks, so the other fields use numbers that no
 * group has.
 *
 * @param positions for each group, the position at which the next segment starts reading
 * @param witnesses for each group, the seal that names the lineage of its position. Earlier
 *     releases wrote none
 * @param hasSupplement whether the manifest is known to have a {@link SupplementFile}
 */
record Cut(Map<Long, Long> positions, Map<Long, Witness> witnesses, boolean hasSupplement) {
  private static final long INDEXES = 1L << 40;
  private static final long TIMES = 2 * INDEXES;
  private static final long SUPPLEMENT = 3 * INDEXES;

  /** Returns whether the history of a source with the same timeline has passed through this cut. */
  boolean isAncestorOf(Export source, Retries retries) {
    return positions.keySet().stream()
        .allMatch(group -> retries.callNodes(() -> source.contains(group, witness(group))));
  }

  private Witness witness(long group) {
    Witness known = witnesses.getOrDefault(group, Witness.NONE);
    return known.equals(Witness.NONE)
        ? new Witness(StoredChange.writeOf(positions.getOrDefault(group, 0L)), 0)
        : known;
  }

  /** Returns about the highest version index that the store had issued, or 0 if it is unknown. */
  long lastIndex() {
    return witnesses.values().stream().mapToLong(Witness::index).max().orElse(0);
  }

  void write(BinaryWriter out) {
    Map<Long, Long> pairs = new TreeMap<>(positions);
    witnesses.forEach((group, witness) -> {
      pairs.put(INDEXES + group, witness.index());
      pairs.put(TIMES + group, witness.time());
    });
    if (hasSupplement) {
      pairs.put(SUPPLEMENT, 1L);
    }
    out.list(pairs.entrySet(), pair -> out.number(pair.getKey()).number(pair.getValue()));
  }

  static Cut read(BinaryReader in) {
    SortedMap<Long, Long> pairs = new TreeMap<>();
    in.list("groups", each -> Map.entry(each.number(), each.number()))
        .forEach(pair -> pairs.put(pair.getKey(), pair.getValue()));
    Map<Long, Witness> witnesses = new TreeMap<>();
    pairs
        .subMap(INDEXES, TIMES)
        .forEach((key, index) ->
            witnesses.put(
                key - INDEXES, new Witness(index, pairs.getOrDefault(key - INDEXES + TIMES, 0L))));
    return new Cut(pairs.headMap(INDEXES), witnesses, pairs.containsKey(SUPPLEMENT));
  }
}
