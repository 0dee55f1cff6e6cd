package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** A piece of a snapshot file, with the sender's CRC32C of its location and content. */
public record SnapshotChunk(Location location, Bytes content, int checksum) {
  /** The maximum size of a chunk. */
  public static final int MAX_BYTES = 512 << 10;

  /**
   * Identifies a chunk of snapshot {@code id}.
   *
   * @param file the file's index in the manifest
   * @param position the byte offset in the file
   */
  public record Location(long id, int file, long position, int length) {}

  static SnapshotChunk of(Location location, Bytes content) {
    return new SnapshotChunk(location, content, checksum(location, content));
  }

  /** Returns whether this is the requested chunk and its checksum matches. */
  boolean isValidFor(Location requested) {
    return location.equals(requested)
        && content.length() == requested.length()
        && checksum == checksum(location, content);
  }

  private static int checksum(Location location, Bytes content) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(24)
            .putLong(location.id())
            .putInt(location.file())
            .putLong(location.position())
            .putInt(location.length())
            .flip());
    crc.update(UnsafeBytes.array(content), UnsafeBytes.offset(content), content.length());
    return (int) crc.getValue();
  }
}
