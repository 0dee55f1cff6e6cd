package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds both indexes as of one position of the log: the hash entries by partition,
 * the tree leaves and the segment counters. It is only a cache. If it is missing or corrupt, the
 * indexes are rebuilt from the segments.
 *
 * <p>Earlier releases use the file only if it has the manifest's generation, which a file written
 * by an open engine never has. They delete it before they write to the store.
 */
public final class IndexFile {
  public static final String NAME = "INDEX";
  private static final String PARTIAL = NAME + ".new";

  static final long BEGIN = 0x51_55_4F_49_4E_49_44_58L; // QUOINIDX
  static final long FINISH = ~BEGIN;

  /** A hash entry, a head and an address, and a share of the leaf's prefix. */
  private static final int BYTES_PER_KEY = 25;

  private IndexFile() {}

  /** Returns the approximate size of a file for these tables. */
  public static long estimateBytes(TableCatalog tables) {
    return tables.entries() * BYTES_PER_KEY
        + (long) tables.all().size() * HashIndex.partitions() * Long.BYTES;
  }

  /** Returns whether the heap has room to load the file, which takes up to twice its size. */
  public static boolean fitsInMemory(FileStore files, Path directory) {
    try {
      long spareBytes = Runtime.getRuntime().maxMemory() - ProcessMemory.usedBytes();
      return 2 * files.size(directory.resolve(NAME)) <= spareBytes;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the generation to record in a file that is written while the store may change. */
  public static long whileOpen(Manifest manifest) {
    return -manifest.generation();
  }

  /**
   * Durably writes a file that {@link #commit} can put in place. Returns whether it is complete.
   */
  public static boolean prepare(
      FileStore files,
      Path directory,
      long generation,
      IndexSnapshot snapshot,
      Merger merger,
      BooleanSupplier cancelled)
      throws IOException {
    abandon(files, directory);
    try (StorageFile file = files.open(directory.resolve(PARTIAL), OpenMode.CREATE)) {
      BlockWriter out = new BlockWriter(file);
      if (!snapshot.writeTo(out, generation, merger, cancelled)) {
        return false;
      }
      out.finish();
      file.sync();
      return true;
    }
  }

  /** Replaces the file. This need not be durable, because the previous one remains usable. */
  public static void commit(FileStore files, Path directory) throws IOException {
    files.rename(directory.resolve(PARTIAL), directory.resolve(NAME));
  }

  /** Deletes a file that was prepared but not committed. */
  public static void abandon(FileStore files, Path directory) throws IOException {
    if (files.exists(directory.resolve(PARTIAL))) {
      files.delete(directory.resolve(PARTIAL));
    }
  }

  /** Deletes the file, and returns whether it existed. */
  public static boolean delete(FileStore files, Path directory) throws IOException {
    boolean exists = files.exists(directory.resolve(NAME));
    if (exists) {
      files.delete(directory.resolve(NAME));
    }
    return exists;
  }

  /**
   * Loads the file into the tables' hash indexes and the segments' counters, which must be empty.
   * Omits the hash entries for segments that no longer exist.
   *
   * @param onlyCurrent whether to reject a file from an earlier generation
   * @return the remaining content, or null if the file is missing, corrupt or newer than the
   *     manifest; the indexes and counters may then be partly filled, and the caller must reset
   *     them
   */
  public static @Nullable SavedIndex read(
      FileStore files,
      Path directory,
      Manifest manifest,
      boolean onlyCurrent,
      SegmentSet segments,
      TableCatalog tables) {
    Path path = directory.resolve(NAME);
    if (!files.exists(path)) {
      return null;
    }
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      BlockReader in = new BlockReader(file);
      long generation = readGeneration(in);

      boolean usable =
          onlyCurrent
              ? generation == manifest.generation()
              : Math.abs(generation) <= manifest.generation();
      return usable
          ? readContent(in, generation, generation == manifest.generation(), segments, tables)
          : null;
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns whether a clean close wrote the file, and the store has not been opened since. */
  public static boolean isCurrent(FileStore files, Path directory, Manifest manifest) {
    try (StorageFile file = files.open(directory.resolve(NAME), OpenMode.READ)) {
      return readGeneration(new BlockReader(file)) == manifest.generation();
    } catch (IOException e) {
      return false;
    }
  }

  private static long readGeneration(BlockReader in) throws IOException {
    if (in.getLong() != BEGIN || in.getLong() != Manifest.FORMAT) {
      throw new IOException("the index file has an unknown format");
    }
    return in.getLong();
  }

  private static @Nullable SavedIndex readContent(
      BlockReader in, long generation, boolean current, SegmentSet segments, TableCatalog tables)
      throws IOException {
    long lastSequence = in.getLong();
    int end = (int) in.getLong();
    List<Segment> surviving = readSegments(in, segments, current);
    Coverage coverage = new Coverage(surviving, 0, 0);
    Map<MmapTable, List<Leaf>> leaves = new LinkedHashMap<>();
    List<long[]> dropped = new ArrayList<>();
    for (long id = in.getLong(); id != -1; id = in.getLong()) {
      MmapTable table = tables.byId((int) id);
      if (table != null) {
        readHash(in, coverage, (entries, partition) -> table.index.restore(partition, entries));
        leaves.put(table, readLeaves(in));
      } else if (current) {
        return null;
      } else {
        readHash(in, coverage, (entries, partition) -> dropped.add(entries));
        readLeaves(in);
      }
    }
    if (in.getLong() != FINISH) {
      return null;
    }
    long seed = in.hasMore() ? in.getLong() : 0;
    long activeId = in.hasMore() ? in.getLong() : 0;
    return new SavedIndex(
        new SavedIndex.Position(generation, seed, lastSequence, activeId, end),
        surviving,
        leaves,
        dropped);
  }

  /** Restores the counters of the segments that still exist, and returns those segments. */
  private static List<Segment> readSegments(BlockReader in, SegmentSet segments, boolean current)
      throws IOException {
    Map<Long, Segment> byId = new TreeMap<>();
    segments.all().forEach(segment -> byId.put(segment.id, segment));
    List<Segment> surviving = new ArrayList<>();
    for (long left = in.getLong(); left > 0; left--) {
      Segment segment = byId.get(in.getLong());
      long live = in.getLong();
      long tombstones = in.getLong();
      long birthSequence = in.getLong();
      long sequence = in.getLong();
      if (segment != null) {
        segment.restore(live, tombstones, birthSequence, sequence);
        surviving.add(segment);
      } else if (live > 0 && current) {
        throw new IOException("the index file refers to a segment that the manifest does not list");
      }
    }
    return surviving;
  }

  private static void readHash(BlockReader in, Coverage coverage, ObjIntConsumer<long[]> partitions)
      throws IOException {
    int[] counts = new int[HashIndex.partitions()];
    long keys = 0;
    for (int p = 0; p < counts.length; p++) {
      counts[p] = (int) in.getLong();
      keys += counts[p];
    }
    // The trees need about as much memory again.
    if (keys * HashIndex.BYTES_PER_KEY > Share.SAVED_HASH_INDEX.ofHeap()) {
      throw new OutOfMemoryError("cannot load an index of " + keys + " keys");
    }
    for (int p = 0; p < counts.length; p++) {
      long[] entries = in.getLongs(counts[p]);
      int kept = coverage.retain(entries, entries.length);
      if (kept > 0) {
        partitions.accept(kept == entries.length ? entries : Arrays.copyOf(entries, kept), p);
      }
    }
  }

  private static List<Leaf> readLeaves(BlockReader in) throws IOException {
    int count = (int) in.getLong();
    List<Leaf> leaves = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] prefix = in.getBytes((int) in.getLong());
      int keyLength = (int) in.getLong();
      int size = (int) in.getLong();
      leaves.add(new Leaf(prefix, in.getLongs(size), in.getLongs(size), keyLength));
    }
    return leaves;
  }

  /** Reads a file written by {@link BlockWriter}, verifying the checksum of each block. */
  private static final class BlockReader {
    private final StorageFile file;
    private final ByteBuffer block =
        ByteBuffer.allocate(BlockWriter.HEADER + BlockWriter.MAX_BLOCK).limit(0);
    private long position;
    private int number;

    BlockReader(StorageFile file) {
      this.file = file;
    }

    boolean hasMore() throws IOException {
      return block.hasRemaining() || position < file.size();
    }

    long getLong() throws IOException {
      need(Long.BYTES);
      return block.getLong();
    }

    long[] getLongs(int count) throws IOException {
      long[] values = new long[count];
      int done = 0;
      while (done < count) {
        need(Long.BYTES);
        int part = Math.min(count - done, block.remaining() / Long.BYTES);
        block.asLongBuffer().get(values, done, part);
        block.position(block.position() + part * Long.BYTES);
        done += part;
      }
      return values;
    }

    byte[] getBytes(int length) throws IOException {
      byte[] bytes = new byte[length];
      need(length);
      block.get(bytes);
      return bytes;
    }

    private void need(int length) throws IOException {
      if (block.remaining() == 0 && length > 0) {
        fill();
      }
      if (block.remaining() < length) {
        throw new IOException("block " + (number - 1) + " of the index file ends unexpectedly");
      }
    }

    private void fill() throws IOException {
      block.clear().limit(BlockWriter.HEADER);
      int read = file.read(block, position);
      int length = read < BlockWriter.HEADER ? -1 : block.getInt(0);
      if (length <= 0 || length > BlockWriter.MAX_BLOCK) {
        throw new IOException("block " + number + " of the index file has an invalid length");
      }
      block.limit(BlockWriter.HEADER + length);
      read = file.read(block, position + BlockWriter.HEADER);
      if (read < length || block.getInt(4) != BlockWriter.checksum(number, block.array(), length)) {
        throw new IOException("checksum mismatch in block " + number + " of the index file");
      }
      position += BlockWriter.HEADER + length;
      number++;
      block.position(BlockWriter.HEADER);
    }
  }
}
