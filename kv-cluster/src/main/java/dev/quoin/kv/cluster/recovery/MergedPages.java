package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export.Entries;
import dev.quoin.kv.core.export.Export.Scanned;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Combines the pages of an eventual shard's replicas for a backup, when each may lack writes that
 * another has. Full replicas still take deletes, so the newest entry of each key is the right one.
 */
final class MergedPages {
  private MergedPages() {}

  /** Merges pages that start at the same key and include every value. */
  static Entries of(List<Entries> pages, int keyspace, long sinceMillis) {
    Bytes next =
        pages.stream()
            .map(Entries::next)
            .filter(Objects::nonNull)
            .min(Bytes::compareTo)
            .orElse(null);
    NavigableMap<Bytes, Cell> newest = new TreeMap<>();
    for (Entries page : pages) {
      for (Scanned entry : page.entries()) {
        Cell cell = new Cell(keyspace, entry.key(), Objects.requireNonNull(entry.stored()));
        newest.merge(entry.key(), cell, Cell::orNewer);
      }
    }
    List<Scanned> entries = new ArrayList<>();
    for (Cell cell : (next == null ? newest : newest.headMap(next, false)).values()) {
      boolean isNew = HybridLogicalClock.millis(cell.header().timestamp()) >= sinceMillis;
      entries.add(
          new Scanned(
              cell.key(), ValueHeader.checksum(cell.stored()), isNew ? cell.stored() : null));
    }
    return new Entries(entries, next, pages.stream().mapToLong(Entries::bytes).max().orElse(0));
  }
}
