package dev.quoin.kv.storage.mmap.segment;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The immutable list of an engine's tables and segments. The file is replaced atomically on each
 * change.
 *
 * @param generation incremented by each change
 * @param seed the seed for {@link KeyHash}
 * @param nextSegment the ID of the next segment; IDs are never reused
 * @param nextTable the ID of the next table; IDs are never reused
 * @param segments all segments; the unsealed ones, in this order, form the tail of the log
 */
public record Manifest(
    long generation,
    long seed,
    long nextSegment,
    int nextTable,
    List<TableEntry> tables,
    List<SegmentEntry> segments) {
  /** The format version of all files in the directory. */
  public static final int FORMAT = 1;

  private static final long MAGIC = 0x51_55_4F_49_4E_4D_4E_46L; // QUOINMNF

  public record TableEntry(int id, String name) {}

  /**
   * The state of one segment.
   *
   * @param sealed whether the segment is complete, durable and truncated to {@code length}
   * @param length the number of bytes known to be durable
   * @param capacity the file's length while it is being written
   */
  public record SegmentEntry(long id, boolean sealed, int length, int capacity) {}

  public Manifest {
    tables = List.copyOf(tables);
    segments = List.copyOf(segments);
  }

  public static Manifest first(long seed) {
    return new Manifest(1, seed, 1, 1, List.of(), List.of());
  }

  public Manifest withTable(String name) {
    List<TableEntry> more = new ArrayList<>(tables);
    more.add(new TableEntry(nextTable, name));
    return new Manifest(generation, seed, nextSegment, nextTable + 1, more, segments);
  }

  public Manifest withoutTable(int id) {
    List<TableEntry> fewer = tables.stream().filter(table -> table.id() != id).toList();
    return new Manifest(generation, seed, nextSegment, nextTable, fewer, segments);
  }

  /** Returns a copy with the entry appended, or substituted for the entry with the same ID. */
  public Manifest withSegment(SegmentEntry entry) {
    List<SegmentEntry> more = new ArrayList<>(segments);
    int known = 0;
    while (known < more.size() && more.get(known).id() != entry.id()) {
      known++;
    }
    if (known < more.size()) {
      more.set(known, entry);
    } else {
      more.add(entry);
    }
    return withSegments(more);
  }

  public Manifest withSegments(List<SegmentEntry> others) {
    return new Manifest(generation, seed, nextSegment, nextTable, tables, others);
  }

  Manifest withNextSegment(long next) {
    return new Manifest(generation, seed, next, nextTable, tables, segments);
  }

  Manifest withGeneration(long next) {
    return new Manifest(next, seed, nextSegment, nextTable, tables, segments);
  }

  byte[] encode() {
    int length = 64 + segments.size() * 17;
    for (TableEntry table : tables) {
      length += 8 + table.name().length();
    }
    ByteBuffer out = ByteBuffer.allocate(length);
    out.putLong(MAGIC).putInt(Manifest.FORMAT).putLong(generation).putLong(seed);
    out.putLong(nextSegment).putInt(nextTable).putInt(tables.size()).putInt(segments.size());
    for (TableEntry table : tables) {
      byte[] name = table.name().getBytes(StandardCharsets.US_ASCII);
      out.putInt(table.id()).putInt(name.length).put(name);
    }
    for (SegmentEntry segment : segments) {
      out.putLong(segment.id()).put((byte) (segment.sealed() ? 1 : 0));
      out.putInt(segment.length()).putInt(segment.capacity());
    }
    out.putInt(checksum(out.array(), out.position()));
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Decodes a manifest, or returns null if the bytes are truncated or corrupt. */
  static @Nullable Manifest decode(byte[] bytes) {
    int body = bytes.length - Integer.BYTES;
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (body < 0 || in.getInt(body) != checksum(bytes, body)) {
      return null;
    }
    try {
      if (in.getLong() != MAGIC || in.getInt() != Manifest.FORMAT) {
        return null;
      }
      long generation = in.getLong();
      long seed = in.getLong();
      long nextSegment = in.getLong();
      int nextTable = in.getInt();
      int tableCount = in.getInt();
      int segmentCount = in.getInt();
      List<TableEntry> tables = new ArrayList<>();
      for (int i = 0; i < tableCount; i++) {
        int id = in.getInt();
        byte[] name = new byte[in.getInt()];
        in.get(name);
        tables.add(new TableEntry(id, new String(name, StandardCharsets.US_ASCII)));
      }
      List<SegmentEntry> segments = new ArrayList<>();
      for (int i = 0; i < segmentCount; i++) {
        segments.add(new SegmentEntry(in.getLong(), in.get() == 1, in.getInt(), in.getInt()));
      }
      return new Manifest(generation, seed, nextSegment, nextTable, tables, segments);
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
