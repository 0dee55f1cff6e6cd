package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the manifest and the segment headers of a damaged store, repairing them in memory. */
public final class SalvagedFiles {
  private static final Pattern SEGMENT = Pattern.compile("0[0-9a-f]{15}\\.seg");

  private final FileStore files;
  private final Path directory;
  private final Consumer<Damage> findings;

  public SalvagedFiles(FileStore files, Path directory, Consumer<Damage> findings) {
    this.files = files;
    this.directory = directory;
    this.findings = findings;
  }

  /** Returns the IDs of the segment files in a directory, in ascending order. */
  public static List<Long> segmentIds(FileStore files, Path directory) throws IOException {
    return files.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(SEGMENT.asMatchPredicate())
        .map(name -> Long.parseLong(name, 0, 16, 16))
        .toList();
  }

  /** Returns the manifest, or null if it is lost. */
  public @Nullable Manifest manifest() throws IOException {
    Path path = directory.resolve(ManifestFile.NAME);
    byte[] bytes = read(path, Address.MAX_SEGMENT_BYTES);
    Manifest manifest = Manifest.decode(bytes);
    if (manifest == null) {
      int body = bytes.length - Integer.BYTES;
      manifest =
          body > 0 && ByteRepair.repair(bytes, 0, body, body, 0) ? Manifest.decode(bytes) : null;
      findings.accept(
          manifest != null
              ? Damage.harmless(path + ": one byte is wrong")
              : Damage.lost(
                  null,
                  null,
                  path + " is missing or corrupt, so the names of all tables are lost"));
    }
    return manifest;
  }

  /** Returns the header of a segment, or one that {@linkplain #isLost marks it as lost}. */
  public SegmentHeader header(long id) throws IOException {
    Path path = directory.resolve(SegmentFiles.name(id));
    byte[] bytes = read(path, SegmentHeader.BYTES);
    SegmentHeader header = SegmentHeader.decode(bytes, id);
    if (header == null
        && bytes.length == SegmentHeader.BYTES
        && ByteRepair.repair(bytes, 0, SegmentHeader.CHECKSUM_AT, SegmentHeader.CHECKSUM_AT, 0)) {
      header = SegmentHeader.decode(bytes, id);
      if (header != null) {
        findings.accept(Damage.harmless(path + ": one byte of the segment header is wrong"));
      }
    }
    return header != null ? header : new SegmentHeader(id, true, true, -1);
  }

  /** Returns whether a header replaces a lost one. Its segment is replayed before all others. */
  public static boolean isLost(SegmentHeader header) {
    return header.birthSequence() < 0;
  }

  private byte[] read(Path path, int maxBytes) throws IOException {
    try (StorageFile file = new SalvageFile(files, path)) {
      byte[] bytes = new byte[(int) Math.min(maxBytes, file.size())];
      file.read(ByteBuffer.wrap(bytes), 0);
      return bytes;
    }
  }
}
