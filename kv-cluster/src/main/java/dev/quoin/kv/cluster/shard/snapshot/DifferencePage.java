package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One key range of a table in an incremental transfer. Entries written after the receiver's applied
 * index are sent in full. The receiver already has the others, so only their checksums are sent.
 * The receiver deletes any other entry that it has in the range.
 *
 * @param end the last key of the range, or null if the range extends to the end of the table
 * @param written the newer entries, in key order
 * @param kept the four-byte checksums of the unchanged entries, in key order
 * @param keptKeys a CRC32C of the keys of the unchanged entries
 * @param bytes the size of all keys and values in the range
 */
public record DifferencePage(
    @Nullable Bytes end, List<Stored> written, Bytes kept, int keptKeys, long bytes) {
  public DifferencePage {
    written = List.copyOf(written);
  }

  /** A key and its value as the engine stores it, including the value header. */
  public record Stored(Bytes key, Bytes value) {
    int bytes() {
      return key.length() + value.length();
    }
  }

  /**
   * Identifies a page of snapshot {@code id}, with everything that the sender needs to build it.
   *
   * @param since the receiver's applied index
   * @param after the key after which the page starts, or null for the first page
   */
  public record Location(long id, long since, String table, @Nullable Bytes after) {}

  /** Returns the approximate encoded size of this page. */
  long transferredBytes() {
    return kept.length() + written.stream().mapToLong(Stored::bytes).sum();
  }
}
