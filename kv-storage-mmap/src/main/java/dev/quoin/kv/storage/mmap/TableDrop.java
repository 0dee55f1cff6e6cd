package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TreeWalk;
import dev.quoin.kv.storage.mmap.index.View;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.io.IOException;

/** Drops a table: removes it durably from the manifest, then marks its records as garbage. */
final class TableDrop {
  private static final int GROUP = 256;

  private final EngineParts parts;

  TableDrop(EngineParts parts) {
    this.parts = parts;
  }

  /** Pauses compaction while dropping, since a half-removed table has wrong live-byte counts. */
  void drop(MmapTable table) throws IOException {
    parts.compactor().runPaused(() -> dropNow(table));
    parts.compactor().tableDropped();
  }

  private void dropNow(MmapTable table) {
    if (!parts.tables().drop(table)) {
      return;
    }
    // Wait for any write in progress. Later writes see that the table is dropped.
    parts.writeLock().lock();
    parts.writeLock().unlock();
    View view = parts.merger().current();
    TreeWalk walk = new TreeWalk(view.root(table.id), view.keys());
    walk.seek(null, 0, 0);
    while (markGarbage(walk, view)) {
      Thread.onSpinWait();
    }
    parts.writeLock().lock();
    try {
      table.index.clear();
    } finally {
      parts.writeLock().unlock();
    }
    parts.merger().drop(table.id);
  }

  private boolean markGarbage(TreeWalk walk, View view) {
    parts.writeLock().lock();
    try {
      for (int i = 0; i < GROUP; i++) {
        long address = walk.next();
        if (address == 0) {
          return false;
        }
        Segment segment = view.keys().segment(address);
        segment.addLive(-RecordFormat.size(segment.shapeAt(Address.offset(address))));
      }
      return true;
    } finally {
      parts.writeLock().unlock();
    }
  }
}
