package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.IndexMemory;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.IndexBudget;
import dev.quoin.kv.storage.mmap.index.Keys;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TableCatalog;
import dev.quoin.kv.storage.mmap.index.TreeVersion;
import dev.quoin.kv.storage.mmap.index.TreeWalk;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.IoErrors;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A storage engine that appends every write to a log of segment files and keeps an index of all
 * keys in memory. It suits data whose keys fit in the heap (about 30 bytes for a 16-byte key);
 * values need not fit in memory. Instances are thread-safe.
 *
 * <p>A read copies the value once from a memory-mapped segment and takes no lock, except after a
 * rare hash collision. Background compaction discards overwritten records and sorts the remaining
 * ones by key.
 *
 * <h2>Implementation notes</h2>
 *
 * <pre>
 *   put ── RecordBuffer ── Writer ──┬── SegmentLog ── Segment files ── SegmentRoller (sealing)
 *                                   ├── HashIndex per table            LogSyncer (group commit)
 *                                   ├── Overwrites                      MappedTail
 *                                   └── Delta ── Merger ── View (a copy-on-write tree per table)
 *   get ── Reader ── HashIndex ── Segment
 *   readConsistently ── OptimisticReader ── Reader
 *   scan ── DeltaSorter ── SortedWrites, beside the trees of a View
 *   scan, snapshot ── TreeVersion ── View ── Segment
 *   Compactor ── CompactionRound: copies live records to new Segments, then updates the indexes
 *   IndexSaver ── IndexSnapshot ── IndexFile
 *   open ── EngineOpener ── IndexFile, TailReplay or a full Recovery
 * </pre>
 *
 * <p>A put updates only the hash index, because updating a tree in the critical section would halve
 * throughput. The trees are updated from the delta, in the background and whenever a snapshot is
 * taken; a cursor reads the queued writes beside them. Reading an unmapped file can crash the JVM,
 * so every call reads inside the {@link CloseGate}, and merges and compaction steps hold locks that
 * closing waits for. A file is unmapped or reused only after all its readers have finished. {@code
 * docs/internals/mmap-engine.md} describes the file formats and the recovery rules.
 */
public final class MmapEngine implements StorageEngine {
  /** The name by which this engine is selected. */
  public static final String NAME = "mmap";

  private final EngineParts parts;
  private final TableCatalog tables;
  private final Writer writer;
  private final Reader reader;
  private final CloseGate gate;
  private final boolean readOnly;

  /** Replaces verification in an engine opened for salvage, which has already read every record. */
  private final @Nullable Runnable reportStale;

  MmapEngine(EngineParts parts, @Nullable Runnable reportStale) {
    this.reportStale = reportStale;
    this.readOnly = parts.options().readOnly();
    this.parts = parts;
    this.tables = parts.tables();
    this.writer = parts.writer();
    this.reader = new Reader(parts.segments(), writer, parts.overwrites(), parts.seed());
    this.gate = parts.gate();
    if (!readOnly) {
      parts.start();
    }
  }

  /**
   * Opens the engine in {@link MmapOptions#directory}, creating the directory if it does not exist.
   * After an unclean shutdown, this replays the writes since the indexes were last saved. The
   * caller must close the engine.
   *
   * @throws KvException with outcome NOT_APPLIED and code IN_USE if the directory is already open,
   *     WRONG_ENGINE if it belongs to another engine, FORMAT_TOO_NEW if a newer version wrote it,
   *     NO_SPACE if the disk is full or the index does not fit in the heap, or DAMAGED,
   *     INVALID_ARGUMENT or IO_ERROR
   */
  public static MmapEngine open(MmapOptions options) {
    return open(options, new CompactionQueue(options.platform().scheduler()));
  }

  static MmapEngine open(MmapOptions options, CompactionQueue compactions) {
    try {
      return EngineOpener.open(options, compactions);
    } catch (OutOfMemoryError e) {
      throw IndexBudget.noHeap(options.directory(), e);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Path> dataDirectory() {
    return Optional.of(parts.directory().path());
  }

  @Override
  public Optional<KvException> deviceFailure() {
    return Optional.ofNullable(parts.log().failure());
  }

  @Override
  public Table table(String name) {
    int ticket = gate.enter();
    try {
      if (readOnly && !tables.names().contains(name)) {
        throw parts.directory().readOnlyFailure();
      }
      return tables.open(name);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void keepRoomFor(Table table) {
    gate.checkOpen();
    tables.checked(table).markEssential();
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  private void checkWritable() {
    if (readOnly) {
      throw parts.directory().readOnlyFailure();
    }
  }

  @Override
  public void markAsReplica() {
    parts.syncer().stopBackgroundSyncs();
    parts.budget().admitAll();
    parts.spaceGuard().disableHeadroom();
  }

  /** Translates a mapped-memory fault, caused by a truncated file or an unreadable sector. */
  private KvException unreadable(InternalError e) {
    return MapFaults.unreadable(parts.directory().path().toString(), Outcome.NOT_APPLIED, e);
  }

  @Override
  public Set<String> tableNames() {
    gate.checkOpen();
    return tables.names();
  }

  @Override
  public void dropTable(Table table) {
    int ticket = gate.enter();
    try {
      checkWritable();
      new TableDrop(parts).drop(tables.checked(table));
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot drop table " + table.name(), e);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public WriteBatch newBatch() {
    gate.checkOpen();
    return new MmapBatch(tables, RecordBuffers.BATCH);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    gate.checkOpen();
    if (!(batch instanceof MmapBatch own) || !own.isOf(tables)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the batch was not created by this engine: " + batch);
    }
    if (own.records().count() > 0) {
      write(own.records(), durability);
    } else if (durability == Durability.SYNC) {
      sync();
    }
  }

  private void write(RecordBuffer records, Durability durability) {
    try {
      checkWritable();
      writer.admit(records);
      int ticket = gate.enter();
      try {
        writer.write(records, durability);
      } finally {
        gate.leave(ticket);
      }
    } catch (InternalError e) {
      throw unreadable(e);
    }
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    Limits.ALL.checkKey(key);
    Limits.ALL.checkValue(head, body);
    writeOne(table, key, head, body, false, durability);
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    Limits.ALL.checkKey(key);
    writeOne(table, key, Bytes.EMPTY, Bytes.EMPTY, true, durability);
  }

  private void writeOne(
      Table table, Bytes key, Bytes head, Bytes body, boolean tombstone, Durability durability) {
    gate.checkOpen();
    RecordBuffer buffer = RecordBuffers.SINGLE.take();
    try {
      buffer.add(tables.checked(table), key, head, body, tombstone);
      write(buffer, durability);
    } finally {
      RecordBuffers.SINGLE.release(buffer);
    }
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    byte[] record = record(table, key);
    return record == null ? null : Reader.value(record);
  }

  /** Returns what {@link Reader#record} does. */
  byte @Nullable [] record(Table table, Bytes key) {
    int ticket = gate.enter();
    try {
      MmapTable own = tables.checked(table);
      Limits.ALL.checkKey(key);
      if (reportStale != null) {
        throw KvException.notApplied(
            ErrorCode.DAMAGED, "an engine opened for salvage has no hash index; scan the table");
      }
      return reader.record(own, key);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    return openView(
        parts.sorter()::pin,
        (version, lease) ->
            MmapCursor.open(
                () -> version.view(ErrorCode.OVERLOADED),
                version::release,
                lease,
                tables.checked(table),
                range,
                parts));
  }

  @Override
  public Snapshot snapshot() {
    return openView(
        parts.merger()::pin,
        (version, lease) -> new MmapSnapshot(version, lease, parts, ErrorCode.HISTORY_GONE));
  }

  @Override
  public <T> T readConsistently(Function<StorageReader, T> reads) {
    gate.checkOpen();
    return reportStale == null
        ? new OptimisticReader(this, parts).run(reads)
        : StorageEngine.super.readConsistently(reads);
  }

  /** Returns a snapshot that is quicker to take than to read in full. */
  Snapshot snapshotForOneCall() {
    return openView(
        parts.sorter()::pin,
        (version, lease) -> new MmapSnapshot(version, lease, parts, ErrorCode.OVERLOADED));
  }

  private <T> T openView(
      Supplier<TreeVersion> pin, BiFunction<TreeVersion, OpenViews.Lease, T> reader) {
    int ticket = gate.enter();
    try {
      writer.awaitExposed();
      return parts.views().open(pin, TreeVersion::release, reader);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void sync() {
    int ticket = gate.enter();
    try {
      parts.log().checkWritable();
      parts.syncer().syncTo(parts.log().appended());
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void checkpoint(Path target) {
    int ticket = gate.enter();
    try {
      checkWritable();
      new CheckpointWriter(parts).write(target);
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot write a checkpoint to " + target, e);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void compact() {
    // Outside the gate, so that each round can delete its victims.
    try {
      checkWritable();
      parts.compactor().compact();
      gate.checkOpen();
      parts.log().checkWritable();
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot compact " + parts.directory().path(), e);
    } catch (InternalError e) {
      throw unreadable(e);
    }
  }

  @Override
  public void verify() {
    int ticket = gate.enter();
    try {
      if (reportStale == null) {
        new Verifier(parts).run();
      } else {
        reportStale.run();
      }
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot read " + parts.directory().path(), e);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public EngineLimits limits() {
    return Limits.ALL;
  }

  @Override
  public Set<Capability> capabilities() {
    Set<Capability> all = EnumSet.of(Capability.CHECKSUMS, Capability.MAPPED_READS);
    if (parts.store().canChangeMappedFiles()) {
      all.add(Capability.LINKED_CHECKPOINT);
    }
    return all;
  }

  @Override
  public EngineStatistics statistics() {
    gate.checkOpen();
    return parts.statistics();
  }

  @Override
  public IndexMemory indexMemory() {
    MmapOptions options = parts.options();
    return new IndexMemory(
        parts.budget().peakBytes(),
        options.hasOwnMemoryLimit() ? options.indexMemoryBytes() : Long.MAX_VALUE);
  }

  @Override
  public void close() {
    parts.stopBackgroundWork();
    if (gate.close()) {
      new EngineCloser(parts).close();
    }
  }

  /** Drops a table: removes it durably from the manifest, then marks its records as garbage. */
  private static final class TableDrop {
    private static final int GROUP = 256;

    private final EngineParts parts;

    TableDrop(EngineParts parts) {
      this.parts = parts;
    }

    /** Pauses compaction while dropping, since a half-removed table has wrong live-byte counts. */
    void drop(MmapTable table) throws IOException {
      long keys = table.index.entries();
      parts.compactor().runPaused(() -> dropNow(table));
      parts.saver().tableDropped(keys);
      parts.compactor().tableDropped();
    }

    private void dropNow(MmapTable table) {
      parts.log().checkWritable();
      parts.merger().mergeIfDue(); // needs memory, so do it while a failure changes nothing
      if (parts.tables().drop(table)) {
        try {
          forget(table);
        } catch (Error e) {
          throw parts.log().interrupted(e);
        }
      }
    }

    private void forget(MmapTable table) {
      // Wait for any write in progress. Later writes see that the table is dropped.
      parts.overwrites().settleWithLock();
      Keys keys = parts.merger().current().keys();
      TreeWalk walk = new TreeWalk(parts.merger()::latest, table.id);
      walk.seek(null, 0, 0);
      while (markGarbage(walk, keys)) {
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

    private boolean markGarbage(TreeWalk walk, Keys keys) {
      parts.writeLock().lock();
      try {
        for (int i = 0; i < GROUP; i++) {
          long address = walk.next();
          if (address == 0) {
            return false;
          }
          Segment segment = keys.segment(address);
          segment.addLive(-RecordFormat.size(segment.shapeAt(Address.offset(address))));
        }
        return true;
      } finally {
        parts.writeLock().unlock();
      }
    }
  }
}
