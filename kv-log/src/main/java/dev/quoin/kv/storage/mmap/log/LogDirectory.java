package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Manages the files in a log's directory. A file is renamed to {@code <sequence>.log} only after
 * its header is durable, so an invalid header means corruption. Files named {@code
 * <sequence>.spare} are kept for reuse. Each header names the previous file, and the log consists
 * of the files reachable from the newest one, so a discarded file that reappears after a crash is
 * ignored.
 */
final class LogDirectory {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})\\.(log|spare)");

  /** Kept small: Linux sizes page-cache folios by the write, and a sync walks a whole folio. */
  private static final int ZEROS_BYTES = 64 << 10;

  /** Enough reserved disk space to replace the {@code FIRST} file when records are dropped. */
  private static final int MAX_RESERVE_BYTES = 1 << 16;

  private final FileStore files;
  private final Path path;
  private final int fileBytes;
  private final int maxSpares;
  private final SpaceReserve reserve;
  private final Deque<Path> spares = new ArrayDeque<>();
  private long nextSequence = 1;
  private long nextBase;

  LogDirectory(MmapLogOptions options) throws IOException {
    this.files = options.platform().files();
    this.path = options.directory();
    this.fileBytes = options.fileBytes();
    this.maxSpares = options.spareFiles();
    this.reserve = new SpaceReserve(files, path, Math.min(MAX_RESERVE_BYTES, fileBytes / 16));
  }

  void initialize() throws IOException {
    FirstFileMarker.write(files, path, nextSequence);
    create(0, 0, 0).close();
    spares.clear();
  }

  /**
   * Opens the log's files and returns them oldest first, or throws DAMAGED or FORMAT_TOO_NEW. Files
   * that are not part of the log are durably turned into spares or deleted.
   */
  synchronized List<LogFile> load() throws IOException {
    long first = FirstFileMarker.read(files, path);
    TreeMap<Long, LogFile> found = new TreeMap<>();
    List<Path> unused = new ArrayList<>();
    boolean loaded = false;
    try {
      for (Path file : files.list(path)) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
          continue;
        }
        long sequence = Long.parseLong(name.group(1), 16);
        nextSequence = Math.max(nextSequence, sequence + 1);
        if (name.group(2).equals("log") && sequence >= first) {
          found.put(sequence, openLive(file, sequence));
        } else {
          unused.add(file);
        }
      }
      List<LogFile> chain = chain(found, first);
      // A crash may have left these names unsynced; they must be durable before any new file is.
      files.syncDirectory(path);
      for (LogFile file : found.values()) {
        if (!chain.contains(file)) {
          file.close();
          unused.add(file.path());
        }
      }
      keepOrDelete(unused);
      loaded = true;
      return chain;
    } finally {
      if (!loaded) {
        for (LogFile file : found.values()) {
          file.close();
        }
      }
    }
  }

  private LogFile openLive(Path file, long sequence) throws IOException {
    StorageFile opened = files.open(file, OpenMode.WRITE);
    LogFile live = null;
    try {
      FileHeader header = readHeader(opened);
      if (header == null || header.sequence() != sequence) {
        throw LogErrors.damaged(file, 0, "invalid file header");
      }
      if (opened.size() != header.capacity()) {
        throw LogErrors.damaged(
            file,
            header.base() + opened.size(),
            "the file has %s bytes, but its header says %s"
                .formatted(opened.size(), header.capacity()));
      }
      nextBase = Math.max(nextBase, header.limit());
      live = new LogFile(header, opened);
      return live;
    } finally {
      if (live == null) {
        opened.close();
      }
    }
  }

  private static @Nullable FileHeader readHeader(StorageFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(FileHeader.BYTES);
    file.read(bytes, 0);
    return FileHeader.decode(bytes.flip(), file.path());
  }

  private List<LogFile> chain(NavigableMap<Long, LogFile> found, long first) {
    List<LogFile> chain = new ArrayList<>();
    long wanted = found.isEmpty() ? first : found.lastKey();
    while (true) {
      LogFile file = found.get(wanted);
      boolean follows = chain.isEmpty() || chain.getLast().header.previous() == wanted;
      if (file == null || !follows) {
        throw KvException.notApplied(
            ErrorCode.DAMAGED, path.resolve(nameOf(wanted, "log")) + " is missing");
      }
      chain.add(file);
      if (wanted == first) {
        Collections.reverse(chain);
        return chain;
      }
      wanted = Math.max(first, file.header.previous());
    }
  }

  /**
   * Durably creates the next file, with at least the configured size and {@code minBytes}.
   *
   * @param previous the sequence number of the previous file
   * @param previousEnd the position at which the previous file was truncated, or 0 if it will be
   *     sealed
   */
  synchronized LogFile create(long previous, long previousEnd, long minBytes) throws IOException {
    return create(previous, previousEnd, minBytes, 0);
  }

  /** Preallocates the next file, provided that space for one more file would remain on the disk. */
  synchronized LogFile preallocate(long previous) throws IOException {
    return create(previous, 0, 0, fileBytes);
  }

  private LogFile create(long previous, long previousEnd, long minBytes, long headroom)
      throws IOException {
    long wanted = Math.max(fileBytes, (minBytes + 7) & -8L);
    long sequence = nextSequence++;
    Path spare = takeSpare(wanted, headroom);
    FileHeader header = new FileHeader(sequence, previous, nextBase, wanted, previousEnd);
    nextBase = header.limit();
    try (StorageFile file = files.open(spare, OpenMode.WRITE)) {
      file.write(header.encode(), 0);
      file.sync();
    }
    Path live = path.resolve(nameOf(header.sequence(), "log"));
    files.rename(spare, live);
    files.syncDirectory(path);
    return new LogFile(header, files.open(live, OpenMode.WRITE));
  }

  private Path takeSpare(long length, long headroom) throws IOException {
    Path kept = length == fileBytes ? spares.poll() : null;
    if (kept != null) {
      return kept;
    }
    long usable = files.usableBytes(path);
    if (usable - length < headroom) { // check first, to avoid filling the disk on every retry
      throw new DiskFullException(
          "the disk that holds %s is full: a new log file needs %s bytes, but only %s are free"
              .formatted(path, length + headroom, usable));
    }
    Path fresh = path.resolve(nameOf(nextSequence++, "spare"));
    boolean complete = false;
    try (StorageFile file = files.open(fresh, OpenMode.CREATE)) {
      ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(length, ZEROS_BYTES));
      for (long at = 0; at < length; at += zeros.limit()) {
        zeros.clear().limit((int) Math.min(zeros.capacity(), length - at));
        file.write(zeros, at);
      }
      file.sync();
      complete = true;
    } finally {
      if (!complete) {
        files.delete(fresh);
      }
    }
    return fresh;
  }

  /** Durably records the log's new first file, which drops all earlier files. */
  synchronized void markFirst(LogFile first) throws IOException {
    reserve.run(() -> FirstFileMarker.write(files, path, first.header.sequence()));
  }

  /** Closes files that are no longer part of the log, and keeps them as spares or deletes them. */
  synchronized void retire(List<LogFile> dropped) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (LogFile file : dropped) {
      file.close();
      paths.add(file.path());
    }
    keepOrDelete(paths);
    reserve.restore();
  }

  /** Syncs the renames before any spare is reused, so that names always match headers. */
  private void keepOrDelete(List<Path> unused) throws IOException {
    for (Path file : unused) {
      if (spares.size() < maxSpares && isReusable(file)) {
        spares.add(makeSpare(file));
      } else {
        files.delete(file);
      }
    }
    if (!unused.isEmpty()) {
      files.syncDirectory(path);
    }
  }

  /** A file is reusable if it has the configured size and a header with its old positions. */
  private boolean isReusable(Path file) throws IOException {
    if (files.size(file) != fileBytes) {
      return false;
    }
    try (StorageFile opened = files.open(file, OpenMode.READ)) {
      FileHeader header = readHeader(opened);
      if (header == null) {
        return false;
      }
      nextBase = Math.max(nextBase, header.limit());
      return true;
    }
  }

  private Path makeSpare(Path file) throws IOException {
    String name = file.getFileName().toString();
    if (name.endsWith(".spare")) {
      return file;
    }
    Path spare = file.resolveSibling(name.replace(".log", ".spare"));
    files.rename(file, spare);
    return spare;
  }

  synchronized long bytes() throws IOException {
    long sum = 0;
    for (Path file : files.list(path)) {
      sum += files.size(file);
    }
    return sum;
  }

  private static String nameOf(long sequence, String kind) {
    return "%016x.%s".formatted(sequence, kind);
  }
}
