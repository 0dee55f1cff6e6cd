package dev.quoin.kv.storage.mmap.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.MappedFile;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Names, creates, opens and recycles segment files. */
public final class SegmentFiles {
  private static final String SUFFIX = ".seg";

  /** Suffix of the empty files that a crash of an earlier release may have left. */
  private static final String FREE = ".free";

  private final FileStore files;
  final Path directory;
  private final DamageReports damages;
  private final SpareSegments spares;
  private final boolean mappedWrites;
  private final ColdReads cold;
  private final ReentrantLock deleteLock = new ReentrantLock();

  /** A spare whose deletion has begun. */
  @GuardedBy("deleteLock")
  private @Nullable Segment deleting;

  public SegmentFiles(
      FileStore files,
      Path directory,
      DamageReports damages,
      SpareSegments spares,
      boolean mappedWrites) {
    this.files = files;
    this.cold = new ColdReads(files);
    this.directory = directory;
    this.damages = damages;
    this.spares = spares;
    this.mappedWrites = mappedWrites;
  }

  public ColdReads coldReads() {
    return cold;
  }

  public static String name(long id) {
    return "%016x".formatted(id) + SUFFIX;
  }

  public static boolean isSegment(Path file) {
    return file.getFileName().toString().endsWith(SUFFIX);
  }

  public static boolean isEngineFile(Path file) {
    return isSegment(file) || file.getFileName().toString().endsWith(FREE);
  }

  public Path path(long id) {
    return directory.resolve(name(id));
  }

  /**
   * Creates a segment of {@code capacity} bytes with a durable header. Reuses a spare file if that
   * is allowed and one is available, and otherwise creates a sparse file.
   */
  public Segment create(SegmentHeader header, int capacity, boolean mayReuse) throws IOException {
    Path path = path(header.id());
    Segment spare = mayReuse && canReuse() ? spares.take(capacity) : null;
    MappedFile map = spare == null ? null : spare.mapping();
    StorageFile file = null;
    boolean made = false;
    try {
      if (spare == null) {
        files.delete(path);
      } else {
        files.rename(spare.path, path);
      }
      file = files.open(path, spare == null ? OpenMode.CREATE : OpenMode.WRITE);
      SegmentHeader written = spare == null ? header : header.asReused();
      file.resize(capacity);
      file.write(written.encode(), 0);
      file.sync();
      files.syncDirectory(directory);
      map = map == null ? MappedFile.of(file, capacity, mappedWrites) : map;
      Segment segment =
          new Segment(path, written, file, map, capacity, spares.epoch(), damages, cold);
      made = true;
      return segment;
    } finally {
      if (!made) {
        if (map != null) {
          map.release();
        }
        if (file != null) {
          file.close();
        }
        files.delete(path);
        if (spare != null) {
          files.delete(spare.path);
        }
      }
    }
  }

  /** A spare is renamed and resized while it stays mapped. */
  private boolean canReuse() {
    return files.canChangeMappedFiles();
  }

  /** Opens a sealed segment, checking its length against the manifest. */
  public Segment openSealed(Manifest.SegmentEntry entry) throws IOException {
    Path path = existing(entry);
    long found = files.size(path);
    int size = entry.length();
    if (found != size) {
      throw damages.at(
          path,
          Math.min(found, size),
          "the file has " + found + " bytes, but the manifest says " + size);
    }
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      SegmentHeader header = header(file, entry.id());
      MappedFile map = MappedFile.ofFixedLength(file, size);
      Segment segment = new Segment(path, header, file, map, size, 0, damages, cold);
      segment.markShared();
      segment.closeFile();
      return segment;
    }
  }

  /** Opens a segment for reading at whatever length it has. A missing file counts as empty. */
  public Segment openUnchecked(SegmentHeader header) throws IOException {
    StorageFile file = new SalvageFile(files, path(header.id()));
    boolean opened = false;
    try {
      int size = (int) Math.min(file.size(), Address.MAX_SEGMENT_BYTES);
      MappedFile map = MappedFile.ofFixedLength(file, size);
      Segment segment = new Segment(file.path(), header, file, map, size, 0, damages, cold);
      opened = true;
      return segment;
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  /** Opens an unsealed segment. For writing, extends its file to the full capacity. */
  public Segment openUnsealed(Manifest.SegmentEntry entry, boolean writable) throws IOException {
    Path path = existing(entry);
    StorageFile file = files.open(path, writable ? OpenMode.WRITE : OpenMode.READ);
    boolean opened = false;
    try {
      long size = file.size();
      if (size < Math.max(SegmentHeader.BYTES, entry.length())) {
        throw damages.at(
            path,
            size,
            "the file is truncated to " + size + " bytes; " + entry.length() + " had been synced");
      }
      SegmentHeader header = header(file, entry.id());
      int capacity = writable ? entry.capacity() : (int) Math.min(size, entry.capacity());
      if (writable && size != capacity) {
        file.resize(capacity);
      }
      MappedFile map = MappedFile.of(file, capacity, writable && mappedWrites);
      Segment segment = new Segment(path, header, file, map, capacity, 0, damages, cold);
      segment.markShared();
      opened = true;
      return segment;
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  private Path existing(Manifest.SegmentEntry entry) {
    Path path = path(entry.id());
    if (!files.exists(path)) {
      throw damages.at(path, 0, "the file is missing");
    }
    return path;
  }

  private SegmentHeader header(StorageFile file, long id) throws IOException {
    byte[] bytes = new byte[SegmentHeader.BYTES];
    file.read(ByteBuffer.wrap(bytes), 0);
    SegmentHeader header = SegmentHeader.decode(bytes, id);
    if (header == null) {
      throw damages.at(file.path(), 0, "invalid segment header");
    }
    return header;
  }

  /** Closes a segment that the indexes no longer refer to, and keeps its file as a spare. */
  public void retire(Segment segment) throws IOException {
    segment.closeFile();
    spares.keep(segment);
  }

  /** Returns whether an open cursor or snapshot keeps a retired segment on disk. */
  public boolean hasPinnedSpares() {
    return spares.isAnyPinned();
  }

  /** Returns whether any retired segment still occupies disk space. */
  public boolean hasSpares() {
    return !spares.isEmpty();
  }

  /**
   * Deletes spares that have no readers until {@code max} of them remain. Returns whether it
   * deleted any.
   */
  public boolean deleteSpares(int max) throws IOException {
    return deleteEach(() -> spares.takeSurplus(canReuse() ? max : 0));
  }

  /** Deletes all spare files. Called when the engine closes. */
  public void deleteAllSpares() throws IOException {
    deleteEach(spares::takeAny);
  }

  private boolean deleteEach(Supplier<@Nullable Segment> source) throws IOException {
    deleteLock.lock();
    try {
      for (boolean any = false; ; any = true) {
        Segment segment = deleting == null ? source.get() : deleting;
        if (segment == null) {
          return any;
        }
        deleting = segment;
        delete(segment);
        deleting = null;
      }
    } finally {
      deleteLock.unlock();
    }
  }

  /** Unmaps and deletes a segment that has no readers. Idempotent. */
  public void delete(Segment segment) throws IOException {
    segment.release();
    if (files.exists(segment.path) && !files.hasOtherNames(segment.path)) {
      // Truncation frees the space even if the file store leaves its mappings to the garbage
      // collector.
      try (StorageFile file = files.open(segment.path, OpenMode.WRITE)) {
        file.resize(0);
      }
    }
    files.delete(segment.path);
  }
}
