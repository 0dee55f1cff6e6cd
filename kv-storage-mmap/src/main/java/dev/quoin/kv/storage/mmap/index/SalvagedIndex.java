package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey;
import dev.quoin.kv.storage.mmap.segment.StoreSurvey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Builds the indexes of a damaged store, from its index file if that is valid.
 *
 * <p>The trees do not count against the process's memory budget. They take the room that the new
 * store reserves for copying its own trees, which writes in key order hardly use.
 */
public final class SalvagedIndex {
  private SalvagedIndex() {}

  /**
   * Appends the intact entries to {@code delta}, and reports what each damaged record means. Leaves
   * the hash indexes empty: salvage only scans, and needs their memory for the new store.
   *
   * @return a task that reports the stale entries of the merged view, which are too many for a
   *     caller to buffer
   */
  public static Consumer<View> load(
      FileStore files,
      Path directory,
      StoreSurvey survey,
      SegmentSet segments,
      TableCatalog tables,
      Delta delta,
      Consumer<Damage> findings)
      throws IOException {
    SavedIndex saved = IndexFile.read(files, directory, survey.manifest(), true, segments, tables);
    Map<MmapTable, List<Leaf>> leaves = saved == null ? new LinkedHashMap<>() : saved.leaves();

    RecoveredIndex index = new RecoveredIndex(tables, segments, survey.manifest().seed());
    Consumer<View> reportStale = view -> {};
    // Writes beyond the lengths in the manifest would be newer than the index file.
    if (saved != null && survey.segments().stream().allMatch(SegmentSurvey::isWithinManifest)) {
      new SavedIndexSalvage(survey).report(leaves, findings);
    } else {
      leaves.clear();
      tables.all().forEach(table -> table.index.clear());
      ReplaySalvage replay = new ReplaySalvage(survey, tables, index, findings);
      replay.run(files);
      reportStale = replay::reportStale;
    }
    leaves.clear();
    MapFaults.surface();
    long[] addresses = index.addresses();
    tables.all().forEach(table -> table.index.clear());
    for (long address : addresses) {
      if (survey.flawAt(address) == null) {
        delta.append(address);
      }
    }
    delta.publish();
    return reportStale;
  }
}
