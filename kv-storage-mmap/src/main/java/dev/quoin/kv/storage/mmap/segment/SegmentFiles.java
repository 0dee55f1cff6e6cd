package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The files of segments: their names, and how they are made and opened. */
public final class SegmentFiles {
  private static final String SUFFIX = ".seg";

  /** What follows the name of a file without content whose map waits for the next segment. */
  private static final String FREE = ".free";

  private final FileStore files;
  private final Path directory;
  private final DamageReports damages;
  private final SpareSegments spares;
  private final ColdReads cold = new ColdReads();

  public SegmentFiles(
      FileStore files, Path directory, DamageReports damages, SpareSegments spares) {
    this.files = files;
    this.directory = directory;
    this.damages = damages;
    this.spares = spares;
  }

  public static String name(long id) {
    return "%016x".formatted(id) + SUFFIX;
  }

  public static boolean isSegment(Path file) {
    return file.getFileName().toString().endsWith(SUFFIX);
  }

  /** Returns whether this class makes files of this name. */
  public static boolean isOurs(Path file) {
    return isSegment(file) || file.getFileName().toString().endsWith(FREE);
  }

  public Path path(long id) {
    return directory.resolve(name(id));
  }

  /**
   * Makes a segment with room for {@code capacity} bytes and a durable header, in a file that is
   * new, most of it not yet on disk, or was that of a spare segment.
   */
  public Segment create(SegmentHeader header, int capacity) throws IOException {
    Path path = path(header.id());
    SpareSegments.Emptied spare = spares.take(capacity);
    if (spare != null) {
      files.rename(spare.path(), path);
      return write(header.inUsedFile(), files.open(path, OpenMode.WRITE), spare.map(), capacity);
    }
    files.delete(path);
    return write(header, files.open(path, OpenMode.CREATE), null, capacity);
  }

  private Segment write(
      SegmentHeader header, StorageFile file, @Nullable ByteBuffer mapped, int capacity)
      throws IOException {
    Path path = file.path();
    boolean made = false;
    try {
      file.resize(capacity);
      file.write(header.encode(), 0);
      file.sync();
      files.syncDirectory(directory);
      ByteBuffer map = mapped == null ? file.map(0, capacity) : mapped;
      Segment segment =
          new Segment(path, header, file, map, capacity, spares.epoch(), damages, cold);
      made = true;
      return segment;
    } finally {
      if (!made) {
        file.close();
        files.delete(path);
      }
    }
  }

  /** Opens a sealed segment, which must be as long as the manifest says. */
  public Segment openSealed(Manifest.SegmentEntry entry) throws IOException {
    Path path = existing(entry);
    long found = files.size(path);
    int size = entry.length();
    if (found != size) {
      throw damages.at(
          path, Math.min(found, size), "length " + found + " (expected: " + size + ")");
    }
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      ByteBuffer map = file.map(0, size);
      Segment segment =
          new Segment(path, header(file, entry.id()), file, map, size, 0, damages, cold);
      segment.share();
      segment.closeFile();
      return segment;
    }
  }

  /** Opens a segment of the end of the log, at its full length again. */
  public Segment openUnsealed(Manifest.SegmentEntry entry) throws IOException {
    Path path = existing(entry);
    StorageFile file = files.open(path, OpenMode.WRITE);
    boolean opened = false;
    try {
      long size = file.size();
      if (size < Math.max(SegmentHeader.BYTES, entry.length())) {
        throw damages.at(path, size, "length " + size + " (expected: >= " + entry.length() + ")");
      }
      SegmentHeader header = header(file, entry.id());
      if (size != entry.capacity()) {
        file.resize(entry.capacity());
      }
      ByteBuffer map = file.map(0, entry.capacity());
      Segment segment = new Segment(path, header, file, map, entry.capacity(), 0, damages, cold);
      segment.share();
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
      throw damages.at(file.path(), 0, "the segment's header is not whole");
    }
    return header;
  }

  /** Takes over the file of a segment that nothing leads to any more. */
  public void retire(Segment segment) throws IOException {
    segment.closeFile();
    spares.keep(segment);
  }

  /** Returns whether there are files of retired segments that take room on the disk. */
  public boolean hasSpares() {
    return !spares.isEmpty();
  }

  /**
   * Gives the disk the room of retired segments back, but for {@code most} of them, as far as
   * nobody reads from them.
   *
   * @param emptyStripes those of the engine's gate in which nobody is who may read
   */
  public void emptySpares(int most, long emptyStripes) throws IOException {
    for (Segment segment : spares.surplus(most, emptyStripes)) {
      if (segment.isShared() && files.hasOtherNames(segment.path)) {
        files.delete(segment.path);
      } else {
        try (StorageFile file = files.open(segment.path, OpenMode.WRITE)) {
          file.resize(0);
        }
        Path free = segment.path.resolveSibling(segment.path.getFileName() + FREE);
        files.rename(segment.path, free);
        spares.keep(new SpareSegments.Emptied(free, segment.map()));
      }
    }
  }

  /** Removes what is left of retired segments; for who closes the engine. */
  public void deleteSpares() throws IOException {
    emptySpares(0, -1);
    for (Path file : spares.clear()) {
      files.delete(file);
    }
  }

  public void delete(Segment segment) throws IOException {
    segment.closeFile();
    files.delete(segment.path);
  }
}
