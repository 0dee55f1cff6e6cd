package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.storage.mmap.index.Delta;
import dev.quoin.kv.storage.mmap.index.Merger;
import dev.quoin.kv.storage.mmap.index.TableCatalog;
import dev.quoin.kv.storage.mmap.segment.LogSyncer;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentRoller;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.WriteLock;

/** The engine components that compaction and the saving of the indexes use. */
record CompactionContext(
    CloseGate gate,
    LeakDetector leakDetector,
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
    Overwrites overwrites,
    int segmentBytes,
    long seed) {}
