package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Describes a backup or an archive segment. It is written last, and so commits the other files. It
 * lists every file needed, so no backup depends on another backup's manifest. The binary form is a
 * format byte, the fields in order, and a CRC32C.
 *
 * @param layout the store's layout as of the last millisecond covered
 * @param from see {@link ManifestName#from}
 * @param continues whether this segment starts where another one ended
 * @param cut where it ends in the history of the store
 * @param slices the data scanned by a backup; empty for a segment
 * @param changes the changes made during a backup's scan, or the changes in a segment
 */
record Manifest(
    Layout layout, long from, boolean continues, Cut cut, List<Slice> slices, List<Part> changes) {
  private static final int FORMAT = 1;
  private static final int MAX_NAME_BYTES = 255;

  /** An immutable data file, with its length and CRC32C. */
  record Part(String name, long bytes, int checksum) {}

  /** The changed rows that one backup wrote for a slice, in key order, with their key index. */
  record Layer(List<Part> rows, List<Part> keys) {
    long bytes() {
      return rows.stream().mapToLong(Part::bytes).sum();
    }
  }

  /** The entries of one keyspace in one group, as layers that a restore replays oldest first. */
  record Slice(long group, int keyspace, long entries, List<Layer> layers) {
    Stream<Part> parts() {
      return layers.stream()
          .flatMap(layer -> Stream.concat(layer.rows().stream(), layer.keys().stream()));
    }
  }

  ManifestName name() {
    return new ManifestName(from, layout.millis(), layout.timeline());
  }

  Manifest withSlices(List<Slice> scanned) {
    return new Manifest(layout, from, continues, cut, scanned, changes);
  }

  Stream<Part> parts() {
    return Stream.concat(slices.stream().flatMap(Slice::parts), changes.stream());
  }

  /** Returns the parts without which some keyspaces of a backup cannot be restored. */
  List<Part> requiredParts(IntPredicate keyspaces) {
    return Stream.concat(
            slices.stream()
                .filter(slice -> keyspaces.test(slice.keyspace()))
                .flatMap(slice -> slice.layers().stream())
                .flatMap(layer -> layer.rows().stream()),
            changes.stream())
        .toList();
  }

  KeyspaceRoute keyspace(Slice slice) {
    return layout.keyspaces().stream()
        .map(Layout.Lifetime::route)
        .filter(route -> route.number() == slice.keyspace())
        .findFirst()
        .orElseThrow();
  }

  String describe(Slice slice) {
    return "keyspace "
        + keyspace(slice).name()
        + (layout.isCluster() ? " in group " + slice.group() : "");
  }

  BackupInfo info() {
    String own = ManifestName.stamp(from);
    return new BackupInfo(
        name().moment(),
        List.copyOf(layout.routes().keySet()),
        slices.stream().mapToLong(Slice::entries).sum(),
        parts().mapToLong(Part::bytes).sum(),
        parts().filter(part -> part.name().startsWith(own)).mapToLong(Part::bytes).sum());
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    layout.write(out);
    out.number(from).flag(continues);
    cut.write(out);
    out.list(
        slices,
        slice -> {
          out.number(slice.group()).number(slice.keyspace()).number(slice.entries());
          out.list(
              slice.layers(),
              layer -> {
                write(layer.rows(), out);
                write(layer.keys(), out);
              });
        });
    write(changes, out);
    return seal(out.finish());
  }

  /** Appends a checksum. */
  static Bytes seal(Bytes fields) {
    return fields.concat(
        Bytes.copyOf(ByteBuffer.allocate(Integer.BYTES).putInt(checksum(fields)).flip()));
  }

  private static void write(List<Part> parts, BinaryWriter out) {
    out.list(
        parts,
        part ->
            out.text(part.name())
                .number(part.bytes())
                .number(Integer.toUnsignedLong(part.checksum())));
  }

  /** Reverses {@link #seal}, or returns null if the checksum does not match. */
  static @Nullable Bytes unseal(Bytes content) {
    int end = content.length() - Integer.BYTES;
    return end < 1 || content.asByteBuffer().getInt(end) != checksum(content.slice(0, end))
        ? null
        : content.slice(0, end);
  }

  /** Decodes a manifest, or returns null if its checksum does not match. */
  static @Nullable Manifest decode(Bytes content) {
    Bytes fields = unseal(content);
    if (fields == null) {
      return null;
    }

    BinaryReader in = new BinaryReader(fields, "backup");
    in.format(FORMAT);
    Manifest manifest =
        new Manifest(
            Layout.read(in),
            in.number(),
            in.flag("continues"),
            Cut.read(in),
            in.list("slices", Manifest::readSlice),
            readParts(in));
    in.end();
    return manifest;
  }

  private static Slice readSlice(BinaryReader in) {
    return new Slice(
        in.number(),
        in.number("keyspace", 1, Integer.MAX_VALUE),
        in.number(),
        in.list("layers", each -> new Layer(readParts(each), readParts(each))));
  }

  private static List<Part> readParts(BinaryReader in) {
    return in.list("parts", Manifest::readPart);
  }

  private static Part readPart(BinaryReader in) {
    String name = in.text("part", MAX_NAME_BYTES);
    if (ManifestName.originOf(name).isEmpty()) {
      throw in.malformed("part: " + name + " (expected: the name of a backup file)");
    }
    return new Part(name, in.number(), (int) in.number());
  }

  static int checksum(Bytes content) {
    CRC32C crc = new CRC32C();
    crc.update(UnsafeBytes.array(content), UnsafeBytes.offset(content), content.length());
    return (int) crc.getValue();
  }
}
