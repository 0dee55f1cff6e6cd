package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A piece of a snapshot file.
 *
 * @param location the chunk's location in the snapshot
 * @param content the chunk's bytes
 * @param checksum a CRC32C of the location and content, computed by the sender
 */
public record SnapshotChunk(Location location, Bytes content, int checksum) {
  /** The maximum size of a chunk. */
  public static final int MAX_BYTES = 512 << 10;

  /**
   * Identifies a chunk, with everything that the sender needs to read it.
   *
   * @param id the snapshot's id
   * @param file the file's index in the manifest
   * @param position the offset in the file
   * @param length the length in bytes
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
