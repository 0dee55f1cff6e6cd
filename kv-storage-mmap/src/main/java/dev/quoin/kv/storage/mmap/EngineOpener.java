package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.engine.PageCache;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.FailStopFiles;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.storage.mmap.index.Delta;
import dev.quoin.kv.storage.mmap.index.DeltaSorter;
import dev.quoin.kv.storage.mmap.index.IndexBudget;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.index.Merger;
import dev.quoin.kv.storage.mmap.index.RecoveredIndex;
import dev.quoin.kv.storage.mmap.index.Recovery;
import dev.quoin.kv.storage.mmap.index.SalvagedIndex;
import dev.quoin.kv.storage.mmap.index.SavedIndex;
import dev.quoin.kv.storage.mmap.index.TableCatalog;
import dev.quoin.kv.storage.mmap.index.TailReplay;
import dev.quoin.kv.storage.mmap.index.View;
import dev.quoin.kv.storage.mmap.segment.CutTails;
import dev.quoin.kv.storage.mmap.segment.DamageReports;
import dev.quoin.kv.storage.mmap.segment.IoErrors;
import dev.quoin.kv.storage.mmap.segment.LogSyncer;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.storage.mmap.segment.MappedTail;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.PagesAhead;
import dev.quoin.kv.storage.mmap.segment.ReadOnlyFiles;
import dev.quoin.kv.storage.mmap.segment.SalvagedFiles;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentRoller;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import dev.quoin.kv.storage.mmap.segment.StoreSurvey;
import dev.quoin.kv.storage.mmap.segment.SyncFailureMarker;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens an engine. Initializes a new directory; otherwise loads the saved indexes and replays any
 * later writes, or rebuilds the indexes from the segments. Before any write, it advances the
 * manifest's generation, so that a file saved by a clean close no longer counts as current.
 */
final class EngineOpener {
  /** Enough reserved disk space to delete tens of thousands of keys on a full disk. */
  private static final int MAX_RESERVE_BYTES = 1 << 20;

  private final MmapOptions options;
  private final CompactionQueue compactions;
  private final EngineDirectory directory;
  private final Platform platform;
  private final FailStopFiles files;
  private final Path path;
  private final StorageListener listener;
  private final DamageReports damages;
  private final CloseGate gate;
  private final OpenViews views = new OpenViews();
  private final SpareSegments spares;
  private final SegmentFiles segmentFiles;
  private final SegmentSet segments = new SegmentSet();

  private EngineOpener(
      MmapOptions options, CompactionQueue compactions, EngineDirectory directory) {
    this.options = options;
    this.compactions = compactions;
    this.directory = directory;
    this.platform = options.platform();
    this.files =
        new FailStopFiles(
            options.readOnly() ? new ReadOnlyFiles(platform.files()) : platform.files());
    this.path = directory.path();
    this.listener = options.listener();
    this.damages = new DamageReports(listener);
    this.gate = new CloseGate("engine at " + path);
    this.spares = new SpareSegments(gate, views, platform.clock());
    this.segmentFiles = new SegmentFiles(files, path, damages, spares, options.mappedWrites());
  }

  /** The end of the log, where appending resumes. */
  private record Tail(
      @Nullable Segment active,
      int end,
      long lastSequence,
      List<Segment> full,
      List<Segment> discarded) {}

  /**
   * The indexes and the log of an opened store.
   *
   * @param keepsIndexFile whether the index file can serve the next recovery too
   * @param unsavedBytes the size of the records that this recovery would replay
   */
  private record Recovered(
      Delta delta, View view, Tail tail, boolean keepsIndexFile, long unsavedBytes) {}

  static MmapEngine open(MmapOptions options, CompactionQueue compactions) {
    FileStore files = options.platform().files();
    EngineDirectory directory =
        options.readOnly()
            ? EngineDirectory.openReadOnly(
                files, options.directory(), MmapEngine.NAME, Manifest.FORMAT)
            : EngineDirectory.open(files, options.directory(), MmapEngine.NAME, Manifest.FORMAT);
    return open(options, compactions, directory, null);
  }

  /**
   * Opens a locked directory. With {@code findings}, reports and skips damage instead of failing.
   */
  static MmapEngine open(
      MmapOptions options,
      CompactionQueue compactions,
      EngineDirectory directory,
      @Nullable Consumer<Damage> findings) {
    EngineOpener opening = new EngineOpener(options, compactions, directory);
    boolean opened = false;
    try {
      MmapEngine engine =
          findings == null ? new MmapEngine(opening.open(), null) : opening.salvage(findings);
      opened = true;
      return engine;
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot open the engine at " + options.directory(), e);
    } catch (InternalError e) {
      throw MapFaults.unreadable(options.directory().toString(), Outcome.NOT_APPLIED, e);
    } finally {
      if (!opened) {
        opening.abandon();
      }
    }
  }

  private void abandon() {
    PageCache.unregister(segments);
    for (Segment segment : segments.all()) {
      try {
        segment.release();
      } catch (IOException e) {
        listener.backgroundFailed(e);
      }
    }
    directory.close();
  }

  private EngineParts open() throws IOException {
    if (directory.isFresh()) {
      ManifestFile.create(files, path, Manifest.first(platform.random().nextLong()));
      EngineDirectory.mark(files, path, MmapEngine.NAME, Manifest.FORMAT);
    }
    SpaceReserve reserve =
        new SpaceReserve(files, path, Math.min(MAX_RESERVE_BYTES, options.segmentBytes() / 16));
    ManifestFile manifest = ManifestFile.open(files, reserve, path, damages);
    TableCatalog tables = new TableCatalog(segments, manifest);
    openSegments(manifest.current());
    PageCache.register(segments);
    Recovered loaded = load(manifest.current(), tables);
    Recovered recovered = loaded != null ? loaded : scan(manifest.current(), tables);
    if (!options.readOnly()) {
      // Otherwise the file would outlive a log that recovery has cut below its position.
      if (!recovered.keepsIndexFile()) {
        IndexFile.delete(files, path);
      }
      persistRecovered(manifest, recovered.tail());
    }
    return assemble(reserve, manifest, tables, recovered);
  }

  private MmapEngine salvage(Consumer<Damage> findings) throws IOException {
    StoreSurvey survey = new StoreSurvey(files, path, segmentFiles, segments, findings);
    SpaceReserve reserve = new SpaceReserve(files, path, 0);
    ManifestFile manifest = ManifestFile.of(files, reserve, path, survey.manifest());
    TableCatalog tables = new TableCatalog(segments, manifest);
    Delta delta = new Delta();
    Consumer<View> reportStale =
        SalvagedIndex.load(files, path, survey, segments, tables, delta, findings);
    View view = new View(0, Map.of(), segments.array());
    Tail none = new Tail(null, 0, 0, List.of(), List.of());
    EngineParts parts =
        assemble(reserve, manifest, tables, new Recovered(delta, view, none, false, 0));
    // The new store's budget has room for a second copy of its trees, which its merges hardly use
    // because salvage writes in key order. These trees take that room, and must not count twice.
    parts.budget().close();
    return new MmapEngine(parts, () -> reportStale.accept(parts.merger().current()));
  }

  private void openSegments(Manifest manifest) throws IOException {
    for (long id : SalvagedFiles.segmentIds(files, path)) {
      checkAllocated("segment", id, manifest.nextSegment());
    }
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      warnIfShort(entry);
      segments.add(
          entry.sealed()
              ? segmentFiles.openSealed(entry)
              : segmentFiles.openUnsealed(entry, !options.readOnly()));
    }
  }

  /**
   * IDs are durable before they are used. Opening with an older manifest would delete newer data.
   */
  private void checkAllocated(String kind, long id, long nextId) {
    if (id >= nextId) {
      throw damages.at(
          path.resolve(ManifestFile.NAME),
          0,
          "it is older than %s %s, as in a copy of an open store".formatted(kind, id));
    }
  }

  /** Truncation removes the watermarks that would prove a loss, so it can only be suspected. */
  private void warnIfShort(Manifest.SegmentEntry entry) throws IOException {
    Path file = segmentFiles.path(entry.id());
    long size = entry.sealed() || !files.exists(file) ? 0 : files.size(file);
    if (size > entry.length() && size < entry.capacity()) {
      listener.hint(
          file
              + " is shorter than expected; unless a crash interrupted its closing, it was truncated and the latest writes are lost");
    }
  }

  /** Starts from the index file. Returns null if it is missing or unusable. */
  private @Nullable Recovered load(Manifest manifest, TableCatalog tables) throws IOException {
    boolean isCurrent = IndexFile.isCurrent(files, path, manifest);
    // An older file may hold many keys that have since been deleted, and a JVM may be set to exit
    // when it runs out of memory.
    if (!isCurrent && !IndexFile.fitsInMemory(files, path)) {
      return null;
    }
    damages.mute(!isCurrent);
    try {
      SavedIndex saved = IndexFile.read(files, path, manifest, false, segments, tables);
      if (saved == null) {
        return null;
      }
      boolean canResume = saved.canResume(manifest, segments);
      boolean keepsFile = canResume && IndexSaver.hasRoom(options, segments, 0);
      Tail clean = saved.isCurrent(manifest) ? cleanTail(manifest, saved) : null;
      Delta delta = new Delta();
      if (clean != null) {
        long unsavedBytes = keepsFile ? 0 : segments.all().stream().mapToLong(Segment::live).sum();
        return new Recovered(delta, saved.takeView(segments), clean, keepsFile, unsavedBytes);
      }
      TailReplay.Result replayed =
          canResume
              ? new TailReplay(saved, segments, tables, delta)
                  .run(manifest, platform, options.indexMemoryBytes(), this::recovery)
              : null;
      if (replayed == null) {
        return null;
      }
      Tail tail = tail(manifest, replayed.recovery(), replayed.index());
      return new Recovered(delta, replayed.view(), tail, keepsFile, replayed.index().addedBytes());
    } catch (InternalError e) {
      return null; // if a segment is unreadable, the full scan will identify it
    } catch (KvException e) {
      if (isCurrent || e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return null; // the file may be ahead of the log, and the full scan reports real damage
    } catch (OutOfMemoryError e) {
      if (isCurrent) {
        throw e;
      }
      return null;
    } finally {
      damages.mute(false);
    }
  }

  private @Nullable Tail cleanTail(Manifest manifest, SavedIndex content) throws IOException {
    Segment active = null;
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      if (!entry.sealed()) {
        Segment segment = segments.byId(entry.id());
        boolean clean =
            active == null && entry.length() == content.end() && segment.isBlank(content.end());
        if (!clean) {
          return null;
        }
        active = segment;
      }
    }
    return new Tail(active, content.end(), content.lastSequence(), List.of(), List.of());
  }

  private Recovered scan(Manifest manifest, TableCatalog tables) throws IOException {
    tables.all().forEach(table -> table.index.clear());
    segments.all().forEach(segment -> segment.restore(0, 0, segment.header.birthSequence(), 0));
    RecoveredIndex index = new RecoveredIndex(tables, segments, manifest.seed());
    Recovery recovery = recovery(index);
    recovery.scan(manifest);
    Tail tail = tail(manifest, recovery, index);
    MapFaults.surface();
    Delta delta = new Delta();
    for (long address : index.addresses()) {
      delta.append(address);
    }
    delta.publish();
    View view = new View(0, Map.of(), segments.array());
    return new Recovered(delta, view, tail, false, index.addedBytes());
  }

  private Recovery recovery(RecoveredIndex index) {
    // Not the fail-stop files: a copy that cannot be synced must not stop the engine.
    CutTails tails = new CutTails(platform.files(), path, listener, options.readOnly());
    return new Recovery(files, segments, index, damages, tails, options.indexMemoryBytes());
  }

  private Tail tail(Manifest manifest, Recovery recovery, RecoveredIndex index) {
    checkAllocated("table", index.highestUnknownTable(), manifest.nextTable());
    segments.all().forEach(segment -> index.observeSequence(segment.header.birthSequence()));

    return new Tail(
        recovery.active(),
        recovery.end(),
        index.lastSequence(),
        recovery.full(),
        recovery.discarded());
  }

  /** Makes the recovered state durable and deletes the files that are not part of it. */
  private void persistRecovered(ManifestFile manifest, Tail tail) throws IOException {
    // A killed process may have left this data unsynced, and later syncs cover only new records.
    boolean syncFailed = SyncFailureMarker.isPresent(files, path);
    for (Segment segment : tail.full()) {
      if (syncFailed) {
        segment.rewrite(segment.limit());
      }
      segment.forceFull();
    }
    Segment active = tail.active();
    if (active != null) {
      if (syncFailed) {
        active.rewrite(tail.end());
      }
      active.force();
    }
    removeOrphans(); // before updating the manifest, because the disk may be full
    Set<Long> discardedIds = new HashSet<>();
    tail.discarded().forEach(segment -> discardedIds.add(segment.id));
    manifest.update(now -> {
      List<Manifest.SegmentEntry> kept = new ArrayList<>();
      for (Manifest.SegmentEntry entry : now.segments()) {
        if (active != null && entry.id() == active.id) {
          kept.add(new Manifest.SegmentEntry(entry.id(), false, tail.end(), entry.capacity()));
        } else if (!discardedIds.contains(entry.id())) {
          kept.add(entry);
        }
      }
      return now.withSegments(kept);
    });
    SyncFailureMarker.clear(files, path);
    segments.remove(tail.discarded());
    for (Segment segment : tail.discarded()) {
      segmentFiles.delete(segment);
    }
  }

  /** Deletes the engine files that the manifest does not list. */
  private void removeOrphans() throws IOException {
    Set<Path> known = new HashSet<>();
    segments.all().forEach(segment -> known.add(segment.path));
    for (Path file : files.list(path)) {
      if (isEngineFile(file) && !known.contains(file)) {
        files.delete(file);
      }
    }
  }

  private static boolean isEngineFile(Path file) {
    String name = file.getFileName().toString();
    return SegmentFiles.isEngineFile(file) || name.endsWith(".new");
  }

  private EngineParts assemble(
      SpaceReserve reserve, ManifestFile manifest, TableCatalog tables, Recovered recovered)
      throws IOException {
    Delta delta = recovered.delta();
    Tail tail = recovered.tail();
    WriteLock writeLock = new WriteLock();
    SegmentRoller roller =
        new SegmentRoller(
            platform,
            segmentFiles,
            segments,
            manifest,
            reserve,
            () -> Headroom.measure(options, segments).surplusBytes() < 0,
            options.segmentBytes(),
            listener);
    if (!options.readOnly()) {
      tail.full().forEach(roller::full);
    }
    Segment active = tail.active();
    int end = active == null ? SegmentHeader.BYTES : tail.end();
    if (active == null && options.readOnly()) {
      active = segmentFiles.openUnchecked(new SegmentHeader(0, false, 0)); // no file has this ID
    } else if (active == null) {
      active = roller.createSegment(options.segmentBytes(), tail.lastSequence());
    }
    MappedTail mapped = new MappedTail(platform, options.segmentBytes(), listener);
    SegmentLog log = new SegmentLog(roller, mapped, active, end, tail.lastSequence());
    LogSyncer syncer =
        new LogSyncer(log, roller, writeLock, gate, platform, options.syncInterval(), listener);
    Merger merger =
        new Merger(
            platform,
            segments,
            delta,
            listener,
            options.indexMemoryBytes(),
            manifest.current().seed(),
            recovered.view().withSegments(segments.array()));
    merger.current();
    IndexBudget budget =
        new IndexBudget(options.indexMemoryBytes(), tables, merger, delta, listener);
    if (options.hasOwnMemoryLimit()) {
      budget.useOwnLimitOnly();
    }
    Overwrites overwrites =
        new Overwrites(
            writeLock,
            segments,
            segmentFiles.coldReads(),
            log,
            gate,
            manifest.current().seed(),
            platform.scheduler(),
            listener);
    DisorderCounter disorder = new DisorderCounter();
    CompactionContext context =
        new CompactionContext(
            gate,
            new LeakDetector(views, spares, listener),
            manifest,
            segmentFiles,
            segments,
            tables,
            writeLock,
            roller,
            log,
            syncer,
            delta,
            merger,
            overwrites,
            options.segmentBytes(),
            manifest.current().seed());
    Compactor compactor = new Compactor(options, context, disorder, compactions);
    // Not the fail-stop files: the engine does not depend on its index file.
    IndexSaver saver =
        new IndexSaver(options, context, platform.files(), path, recovered.unsavedBytes());
    DiskSpaceGuard spaceGuard = new DiskSpaceGuard(options, segments, log, reserve, compactor);
    Writer writer =
        new Writer(
            writeLock,
            log,
            segments,
            delta,
            syncer,
            merger,
            roller,
            compactor,
            budget,
            spaceGuard,
            new PagesAhead(platform, listener),
            overwrites,
            saver);
    return new EngineParts(
        options,
        directory,
        files,
        gate,
        views,
        manifest,
        segmentFiles,
        segments,
        tables,
        writeLock,
        roller,
        log,
        syncer,
        delta,
        merger,
        new DeltaSorter(merger, segments, delta, manifest.current().seed()),
        writer,
        budget,
        spaceGuard,
        overwrites,
        disorder,
        compactor,
        saver,
        damages);
  }
}
