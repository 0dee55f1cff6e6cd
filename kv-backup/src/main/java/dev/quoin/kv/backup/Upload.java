package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;

/** Writes the parts of one backup or segment, under unique names. Not thread-safe. */
final class Upload {
  /** Small enough to keep a few parts in memory, large enough to amortize one request per part. */
  private static final int PART_BYTES = 2 << 20;

  private final Repository repository;
  private final String folder;
  private final String prefix;
  private final List<String> names = new ArrayList<>();

  Upload(Repository repository, String folder, long from) {
    this.repository = repository;
    this.folder = folder;
    this.prefix = prefix(repository, from) + "_";
  }

  /** Returns a unique start for the names of parts. */
  static String prefix(Repository repository, long from) {
    return "%s_%016x".formatted(ManifestName.stamp(from), repository.platform.random().nextLong());
  }

  Manifest.Part write(String extension, Bytes content) {
    String name = prefix + names.size() + extension;
    names.add(name);
    repository.write(folder, name, content);
    return new Manifest.Part(name, content.length(), Manifest.checksum(content));
  }

  /** Tries to delete the written parts after a failure. Pruning removes any that remain. */
  void abandon(RuntimeException failure) {
    try {
      names.forEach(name -> repository.target.delete(folder, name));
    } catch (KvException e) {
      failure.addSuppressed(e);
    }
  }

  RowWriter rows() {
    return new RowWriter();
  }

  /** Splits a sequence of rows into parts. */
  final class RowWriter {
    private final List<Manifest.Part> parts = new ArrayList<>();
    private BinaryWriter out = new BinaryWriter();
    private long bytes;

    void add(Row row) {
      row.write(out);
      bytes += row.bytes();
      if (bytes >= PART_BYTES) {
        flush();
      }
    }

    private void flush() {
      if (bytes > 0) {
        parts.add(write(".rows", out.finish()));
        out = new BinaryWriter();
        bytes = 0;
      }
    }

    List<Manifest.Part> finish() {
      flush();
      return List.copyOf(parts);
    }
  }
}
