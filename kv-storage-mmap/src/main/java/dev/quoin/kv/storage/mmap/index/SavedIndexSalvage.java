package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.storage.mmap.segment.DamagedRecord;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey.Flaw;
import dev.quoin.kv.storage.mmap.segment.StoreSurvey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Salvages a store that was closed cleanly. Its index file says which records are current, and
 * supplies the keys of lost records, so every loss is counted and no entry is stale.
 */
final class SavedIndexSalvage {
  private final StoreSurvey survey;

  SavedIndexSalvage(StoreSurvey survey) {
    this.survey = survey;
  }

  /**
   * Reports the entries of the leaves whose records are damaged, and all other flaws as harmless.
   */
  void report(Map<MmapTable, List<Leaf>> leaves, Consumer<Damage> findings) {
    Set<Flaw> harmless = new LinkedHashSet<>(survey.flaws());
    leaves.forEach((table, list) -> {
      for (Leaf leaf : list) {
        for (int i = 0; i < leaf.size(); i++) {
          Flaw flaw = survey.flawAt(leaf.addresses[i]);
          if (flaw != null) {
            harmless.remove(flaw);
            findings.accept(loss(table, leaf, i, flaw));
          }
        }
      }
    });
    harmless.forEach(flaw -> findings.accept(Damage.harmless(flaw.toString())));
  }

  /** Takes the key from the record or from the leaf, if the hash index confirms it. */
  private Damage loss(MmapTable table, Leaf leaf, int i, Flaw flaw) {
    List<Bytes> candidates = new ArrayList<>();
    DamagedRecord record = flaw.record();
    if (record != null && record.key() != null) {
      candidates.add(record.key());
    }
    Bytes start = Bytes.copyOf(leaf.knownPrefix(i));
    for (int length = leaf.prefix.length; length <= start.length(); length++) {
      candidates.add(start.slice(0, length));
    }
    for (Bytes key : candidates) {
      long hash = KeyHash.of(key.toByteArray(), 0, key.length(), survey.manifest().seed());
      if (table.index.pointsTo(hash, leaf.addresses[i])) {
        return Damage.lost(table.name(), key, flaw.toString());
      }
    }
    return Damage.lost(table.name(), null, "one key that starts with " + start + ": " + flaw);
  }
}
