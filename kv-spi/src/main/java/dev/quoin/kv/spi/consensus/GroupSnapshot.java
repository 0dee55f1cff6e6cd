package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import java.util.List;

/**
 * A snapshot, which replaces a group's entries up to an index.
 *
 * @param index the last entry that it covers
 * @param term the term of that entry
 * @param membership the members as of that entry
 * @param chunks what {@link GroupStateMachine#snapshot} returned
 */
public record GroupSnapshot(long index, int term, Membership membership, List<Bytes> chunks) {
  /** The maximum number of chunks that a log stores. */
  public static final int MAX_CHUNKS = 1 << 10;

  /** Copies the chunks. */
  public GroupSnapshot {
    chunks = List.copyOf(chunks);
  }
}
