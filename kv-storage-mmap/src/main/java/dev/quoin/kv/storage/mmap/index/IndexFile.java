package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a clean close saves both indexes, so that the next open need not scan the
 * segments. It holds the hash entries by partition, the tree leaves and the segment counters. The
 * file is only a cache: it is valid for one manifest generation, and if it is stale or corrupt, the
 * indexes are rebuilt from the segments.
 */
public final class IndexFile {
  public static final String NAME = "INDEX";

  private static final long BEGIN = 0x51_55_4F_49_4E_49_44_58L; // QUOINIDX
  private static final long FINISH = ~BEGIN;

  /**
   * The part of the file that is not loaded directly into the hash indexes and segments.
   *
   * @param lastSequence the last sequence number assigned
   * @param end the offset at which the log ends in its last segment
   * @param roots the tree roots by table ID
   */
  public record Content(long lastSequence, int end, Map<Integer, Node> roots) {}

  private IndexFile() {}

  public static void write(
      FileStore files,
      Path directory,
      long generation,
      Content content,
      List<Segment> segments,
      Iterable<MmapTable> tables)
      throws IOException {
    Path path = directory.resolve(NAME);
    files.delete(path);
    try (StorageFile file = files.open(path, OpenMode.CREATE)) {
      BlockWriter out = new BlockWriter(file);
      out.putLong(BEGIN);
      out.putLong(Manifest.FORMAT);
      out.putLong(generation);
      out.putLong(content.lastSequence());
      out.putLong(content.end());
      out.putLong(segments.size());
      for (Segment segment : segments) {
        out.putLong(segment.id);
        out.putLong(segment.live());
        out.putLong(segment.tombstones());
        out.putLong(segment.birthSequence());
        out.putLong(segment.lastSequence());
      }
      for (MmapTable table : tables) {
        out.putLong(table.id);
        writeHash(out, table.index);
        writeLeaves(out, content.roots().getOrDefault(table.id, Leaf.EMPTY));
      }
      out.putLong(-1);
      out.putLong(FINISH);
      out.finish();
      file.sync();
    }
  }

  private static void writeHash(BlockWriter out, HashIndex index) throws IOException {
    for (int p = 0; p < HashIndex.partitions(); p++) {
      out.putLong(index.countOf(p));
    }
    for (int p = 0; p < HashIndex.partitions(); p++) {
      out.putLongs(index.entriesOf(p));
    }
  }

  private static void writeLeaves(BlockWriter out, Node node) throws IOException {
    List<Leaf> leaves = new ArrayList<>();
    collect(node, leaves);
    out.putLong(leaves.size());
    for (Leaf leaf : leaves) {
      out.putLong(leaf.prefix.length);
      out.putBytes(leaf.prefix);
      out.putLong(leaf.keyLength);
      out.putLong(leaf.size());
      out.putLongs(leaf.heads);
      out.putLongs(leaf.addresses);
    }
  }

  private static void collect(Node node, List<Leaf> leaves) {
    if (node instanceof Inner inner) {
      for (Node child : inner.children) {
        collect(child, leaves);
      }
    } else if (node.entries() > 0) {
      leaves.add((Leaf) node);
    }
  }

  /**
   * Loads the file into the tables' hash indexes and the segments' counters, which must be empty.
   *
   * @return the remaining content, or null if the file is missing, corrupt or from another
   *     generation; the indexes and counters may then be partly filled, and the caller must reset
   *     them
   */
  public static @Nullable Content read(
      FileStore files, Path directory, long generation, SegmentSet segments, TableCatalog tables) {
    Keys keys = new Keys(segments.array());
    return read(
        files,
        directory,
        generation,
        segments,
        tables,
        (table, leaves) -> TreeMerge.build(leaves, keys));
  }

  /** Loads the file, and leaves it to {@code trees} to build each table's tree from its leaves. */
  static @Nullable Content read(
      FileStore files,
      Path directory,
      long generation,
      SegmentSet segments,
      TableCatalog tables,
      BiFunction<MmapTable, List<Leaf>, Node> trees) {
    Path path = directory.resolve(NAME);
    if (!files.exists(path)) {
      return null;
    }
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      BlockReader in = new BlockReader(file);
      if (in.getLong() != BEGIN || in.getLong() != Manifest.FORMAT || in.getLong() != generation) {
        return null;
      }
      long lastSequence = in.getLong();
      int end = (int) in.getLong();
      readSegments(in, segments);
      Map<Integer, Node> roots = new TreeMap<>();
      for (long id = in.getLong(); id != -1; id = in.getLong()) {
        MmapTable table = tables.byId((int) id);
        if (table == null) {
          return null;
        }
        readHash(in, table.index);
        roots.put(table.id, trees.apply(table, readLeaves(in)));
      }
      MapFaults.surface();
      return in.getLong() == FINISH ? new Content(lastSequence, end, roots) : null;
    } catch (IOException | InternalError e) {
      return null; // if a segment is unreadable, the full scan will identify it
    }
  }

  private static void readSegments(BlockReader in, SegmentSet segments) throws IOException {
    Map<Long, Segment> byId = new TreeMap<>();
    segments.all().forEach(segment -> byId.put(segment.id, segment));
    for (long left = in.getLong(); left > 0; left--) {
      Segment segment = byId.get(in.getLong());
      long live = in.getLong();
      long tombstones = in.getLong();
      long birthSequence = in.getLong();
      long sequence = in.getLong();
      if (segment != null) {
        segment.restore(live, tombstones, birthSequence, sequence);
      } else if (live > 0) {
        throw new IOException("the index file refers to a segment that the manifest does not list");
      }
    }
  }

  private static void readHash(BlockReader in, HashIndex index) throws IOException {
    int[] counts = new int[HashIndex.partitions()];
    long keys = 0;
    for (int p = 0; p < counts.length; p++) {
      counts[p] = (int) in.getLong();
      keys += counts[p];
    }
    // The trees need about as much memory again.
    if (keys * HashIndex.BYTES_PER_KEY > Runtime.getRuntime().maxMemory() / 2) {
      throw new OutOfMemoryError("cannot load an index of " + keys + " keys");
    }
    for (int p = 0; p < counts.length; p++) {
      if (counts[p] > 0) {
        index.restore(p, in.getLongs(counts[p]));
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
        ByteBuffer.allocate(BlockWriter.HEADER + BlockWriter.BLOCK).limit(0);
    private long position;
    private int number;

    BlockReader(StorageFile file) {
      this.file = file;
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
      if (length <= 0 || length > BlockWriter.BLOCK) {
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
