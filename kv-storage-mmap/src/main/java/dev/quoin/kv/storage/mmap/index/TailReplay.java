package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Brings a {@link SavedIndex} up to date by replaying the records that it does not cover.
 *
 * <p>This equals a full recovery that skips the records which were already dead at the save.
 * Entries for segments that compaction has removed since were dropped on loading, and their copies
 * return with the replay. Changes reach the trees through the delta, as they do for a writer.
 */
public final class TailReplay {
  /** The recovered log, and trees that include all of the delta. */
  public record Result(Recovery recovery, RecoveredIndex index, View view) {}

  private final SavedIndex saved;
  private final SegmentSet segments;
  private final TableCatalog tables;
  private final Delta delta;
  private long unmerged;

  public TailReplay(SavedIndex saved, SegmentSet segments, TableCatalog tables, Delta delta) {
    this.saved = saved;
    this.segments = segments;
    this.tables = tables;
    this.delta = delta;
  }

  /**
   * Replays the log. Returns null if it lacks records that the index depends on, in which case the
   * caller must discard the indexes and the delta.
   */
  public @Nullable Result run(
      Manifest manifest,
      Platform platform,
      long memoryBytes,
      Function<RecoveredIndex, Recovery> recoveries)
      throws IOException {
    saved.forgetDroppedTables(segments);
    // No listener: the last merge repeats one that failed in the background, and throws.
    Merger merger =
        new Merger(
            platform,
            segments,
            delta,
            StorageListener.NONE,
            memoryBytes,
            manifest.seed(),
            saved.takeView(segments));
    try {
      RecoveredIndex index =
          new RecoveredIndex(
              tables,
              segments,
              manifest.seed(),
              saved.coverage(),
              address -> changed(address, merger));
      index.observeSequence(saved.lastSequence());
      Recovery recovery = recoveries.apply(index);
      recovery.scan(manifest);
      MapFaults.surface();
      delta.publish();
      View view = merger.mergeInBulk();
      // A tree is newer than the rest of the file, and lacks keys if the log ends in between.
      boolean complete =
          saved.isWithin(recovery)
              && tables.all().stream()
                  .allMatch(table -> view.root(table.id).entries() == table.index.entries());
      return complete ? new Result(recovery, index, view) : null;
    } finally {
      merger.close();
    }
  }

  private void changed(long address, Merger merger) {
    delta.append(address);
    if (++unmerged == merger.bulkEntries()) {
      unmerged = 0;
      delta.publish();
      merger.mergeInBulk();
    }
  }
}
