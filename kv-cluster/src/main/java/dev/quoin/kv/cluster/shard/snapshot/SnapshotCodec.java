package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the messages of a full snapshot transfer as a format byte, a kind byte and the record's
 * fields in order. Decoding throws INVALID_ARGUMENT for malformed input, or FORMAT_TOO_NEW. Decoded
 * byte strings are views of the input.
 */
public final class SnapshotCodec {
  private static final int FORMAT = 1;
  private static final int MANIFEST = 1;
  private static final int LOCATION = 2;
  private static final int CHUNK = 3;
  private static final int MAX_NAME_BYTES = 255;

  private SnapshotCodec() {}

  public static Bytes encode(SnapshotManifest manifest) {
    BinaryWriter out = begin(MANIFEST).number(manifest.id()).number(manifest.index());
    return out.list(manifest.files(), file -> out.text(file.name()).number(file.length())).finish();
  }

  public static Bytes encode(SnapshotChunk.Location location) {
    return put(begin(LOCATION), location).finish();
  }

  public static Bytes encode(SnapshotChunk chunk) {
    return put(begin(CHUNK), chunk.location())
        .number(Integer.toUnsignedLong(chunk.checksum()))
        .bytes(chunk.content())
        .finish();
  }

  public static SnapshotManifest manifest(Bytes input) {
    BinaryReader in = open(input, MANIFEST, "snapshot manifest");
    long id = in.number();
    long index = nonNegative("index", in);
    // A file takes at least two bytes, which bounds the allocation for corrupt input.
    int count = in.number("files", 0, in.remaining() / 2);
    List<SnapshotFile> files = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      String name = in.text("name", MAX_NAME_BYTES);
      files.add(new SnapshotFile(name, nonNegative("length", in)));
    }
    in.end();
    return new SnapshotManifest(id, index, files);
  }

  public static SnapshotChunk.Location location(Bytes input) {
    BinaryReader in = open(input, LOCATION, "snapshot chunk request");
    SnapshotChunk.Location location = location(in);
    in.end();
    return location;
  }

  public static SnapshotChunk chunk(Bytes input) {
    BinaryReader in = open(input, CHUNK, "snapshot chunk");
    SnapshotChunk.Location location = location(in);
    long checksum = in.number();
    if (checksum >>> 32 != 0) {
      throw in.malformed("checksum: " + checksum + " (expected: 32 bits)");
    }
    Bytes content = in.bytes("content", SnapshotChunk.MAX_BYTES);
    in.end();
    return new SnapshotChunk(location, content, (int) checksum);
  }

  private static BinaryWriter begin(int kind) {
    return new BinaryWriter().octet(FORMAT).octet(kind);
  }

  private static BinaryWriter put(BinaryWriter out, SnapshotChunk.Location location) {
    return out.number(location.id())
        .number(location.file())
        .number(location.position())
        .number(location.length());
  }

  private static SnapshotChunk.Location location(BinaryReader in) {
    long id = in.number();
    int file = in.number("file", 0, Integer.MAX_VALUE);
    long position = nonNegative("position", in);
    return new SnapshotChunk.Location(
        id, file, position, in.number("length", 0, SnapshotChunk.MAX_BYTES));
  }

  private static BinaryReader open(Bytes input, int kind, String what) {
    BinaryReader in = new BinaryReader(input, what);
    int format = in.octet();
    if (format > FORMAT) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "%s format: %s (expected: <= %s)".formatted(what, format, FORMAT));
    }
    int found = in.octet();
    if (format < FORMAT || found != kind) {
      throw in.malformed(
          "format %s, kind %s (expected: %s, %s)".formatted(format, found, FORMAT, kind));
    }
    return in;
  }

  private static long nonNegative(String name, BinaryReader in) {
    long value = in.number();
    if (value < 0) {
      throw in.malformed(name + ": " + value + " (expected: >= 0)");
    }
    return value;
  }
}
