package dev.quoin.kv.cluster.shard.snapshot;

import java.util.List;

/**
 * A snapshot that a peer holds open for an incremental transfer, in which a replica with an older
 * state of the same group reads the differences page by page.
 *
 * @param id identifies the snapshot on the peer
 * @param index the snapshot includes at least the entries up to this index
 * @param bytes the approximate size of its keys and values
 */
public record Difference(long id, long index, long bytes, List<String> tables) {
  public Difference {
    tables = List.copyOf(tables);
  }
}
