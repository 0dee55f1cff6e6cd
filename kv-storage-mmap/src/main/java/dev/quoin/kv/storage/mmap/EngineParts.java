package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.FailStopFiles;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.storage.mmap.index.Delta;
import dev.quoin.kv.storage.mmap.index.DeltaSorter;
import dev.quoin.kv.storage.mmap.index.IndexBudget;
import dev.quoin.kv.storage.mmap.index.Merger;
import dev.quoin.kv.storage.mmap.index.TableCatalog;
import dev.quoin.kv.storage.mmap.segment.DamageReports;
import dev.quoin.kv.storage.mmap.segment.LogSyncer;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentRoller;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.SyncFailureMarker;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.util.Map;

/** The components of an open engine, assembled by {@link EngineOpener}. */
record EngineParts(
    MmapOptions options,
    EngineDirectory directory,
    FailStopFiles store,
    CloseGate gate,
    OpenViews views,
    ManifestFile manifest,
    SegmentFiles files,
    SegmentSet segments,
    TableCatalog tables,
    WriteLock writeLock,
    SegmentRoller roller,
    SegmentLog log,
    LogSyncer syncer,
    Delta delta,
    Merger merger,
    DeltaSorter sorter,
    Writer writer,
    IndexBudget budget,
    DiskSpaceGuard spaceGuard,
    Overwrites overwrites,
    DisorderCounter disorder,
    Compactor compactor,
    IndexSaver saver,
    DamageReports damages) {
  long seed() {
    return manifest.current().seed();
  }

  /** Connects the callbacks and starts background work. */
  void start() {
    log.onDeviceFailure(failure -> {
      stopBackgroundWork();
      options.listener().deviceFailed(options.directory(), failure);
    });
    store.onFailure(failure -> {
      log.syncFailed(failure);
      SyncFailureMarker.create(store, directory.path(), options.listener());
    });
    manifest.onUncertain(log::interrupted);
    roller.onSealed(compactor::maybeCompact);
    disorder.onCursorClosed(compactor::maybeCompact);

    // Last, and without throwing, because a failed open unmaps the segments.
    roller.start(log.lastSequence());
    saver.start(compactor);
    compactor.compactOnOpen();
    compactor.scheduleIdleCheck();
  }

  /** Ends the tasks that write, without waiting for them. */
  void stopBackgroundWork() {
    syncer.stopBackgroundSyncs();
    compactor.stop();
    saver.stop();
    roller.stop();
  }

  EngineStatistics statistics() {
    overwrites.trySettle();
    long entries = tables.entries();
    long disk = 0;
    long live = 0;
    int count = 0;
    int ordered = 0;
    for (Segment segment : segments.all()) {
      boolean written = segment.limit() < segment.capacity() || segment.header.ordered();
      disk += written || segment.live() > 0 ? bytesOf(segment) : SegmentHeader.BYTES;
      live += segment.live();
      count++;
      ordered += segment.header.ordered() ? 1 : 0;
    }
    return new EngineStatistics(
        entries,
        Math.max(0, live - entries * RecordFormat.HEADER),
        disk,
        budget.indexBytes(),
        compactor.pendingBytes(),
        Map.of(
            "segments",
            (long) count,
            "orderedSegments",
            (long) ordered,
            "deltaEntries",
            delta.pending(),
            "treeBytes",
            merger.latest().bytes(),
            "oldTreeBytes",
            merger.versions().oldBytes(),
            "lastSequence",
            log.lastSequence(),
            "mappedWriteBytes",
            log.mappedBytes()));
  }

  private long bytesOf(Segment segment) {
    long appended = log.appended(); // this volatile read makes log.end() visible
    return segment == log.active() && appended >= 0 ? log.end() : segment.limit();
  }
}
