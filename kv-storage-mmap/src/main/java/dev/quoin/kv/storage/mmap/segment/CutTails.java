package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Cuts the tail of the log in a recovery, after copying it to a file. The file has one part for
 * each segment: a line with its name, the offset and the length, and then that many bytes.
 */
public final class CutTails {
  private static final int MAX_FILES = 4;
  private static final Pattern NAME = Pattern.compile("[0-9]{10}\\.cut");
  private static final int CHUNK = 1 << 16;

  private record Part(Path path, int from, int length) {}

  private final FileStore files;
  private final Path directory;
  private final StorageListener listener;
  private final boolean readOnly;

  /** Creates an instance that only reports a tail if {@code readOnly} is set. */
  public CutTails(FileStore files, Path directory, StorageListener listener, boolean readOnly) {
    this.files = files;
    this.directory = directory;
    this.listener = listener;
    this.readOnly = readOnly;
  }

  /** Clears the first segment from {@code end} on. The caller discards the other segments. */
  public void cut(List<Segment> tail, int end) throws IOException {
    List<Part> parts = new ArrayList<>();
    int from = end;
    for (Segment segment : tail) {
      int last = segment.lastWritten(from);
      if (last >= 0) {
        parts.add(new Part(segment.path, from, last + 1 - from));
      }
      from = SegmentHeader.BYTES;
    }
    if (parts.isEmpty()) {
      return;
    }
    long bytes = parts.stream().mapToLong(Part::length).sum();
    Segment first = tail.get(0);
    if (readOnly) {
      listener.hint(
          "Ignoring %s bytes of unsynced writes after offset %s of %s; kv salvage saves those that are intact"
              .formatted(bytes, end, first.path));
      return;
    }
    parts.forEach(part -> listener.tailCut(part.path().toString(), part.length()));
    try {
      listener.hint("The bytes that recovery cut are kept in " + keep(parts, bytes));
    } catch (IOException e) {
      listener.hint("Cannot keep the bytes that recovery cut from " + first.path + ": " + e);
    }
    if (parts.get(0).path().equals(first.path)) {
      first.clearFrom(end);
    }
  }

  private Path keep(List<Part> parts, long bytes) throws IOException {
    if (files.usableBytes(directory) < 2 * bytes + CHUNK) {
      throw new IOException("the disk has too little free space");
    }
    List<String> older =
        files.list(directory).stream()
            .map(file -> file.getFileName().toString())
            .filter(NAME.asMatchPredicate())
            .toList();
    long number = older.isEmpty() ? 1 : Long.parseLong(older.getLast(), 0, 10, 10) + 1;
    Path kept = directory.resolve(String.format(Locale.ROOT, "%010d.cut", number));
    // If this fails, the engine deletes the partial file along with its other orphans.
    Path partial = directory.resolve("cut.new");
    files.delete(partial);
    try (StorageFile out = files.open(partial, OpenMode.CREATE)) {
      for (Part part : parts) {
        append(part, out);
      }
      out.sync();
    }
    files.rename(partial, kept);
    for (int i = 0; i <= older.size() - MAX_FILES; i++) {
      files.delete(directory.resolve(older.get(i)));
    }
    files.syncDirectory(directory);
    return kept;
  }

  private void append(Part part, StorageFile out) throws IOException {
    String line = part.path().getFileName() + " " + part.from() + " " + part.length() + "\n";
    out.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)), out.size());
    long start = out.size();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
    try (StorageFile in = files.open(part.path(), OpenMode.READ)) {
      for (int done = 0; done < part.length(); done += CHUNK) {
        in.read(
            chunk.clear().limit(Math.min(CHUNK, part.length() - done)), (long) part.from() + done);
        out.write(chunk.flip(), start + done);
      }
    }
  }
}
