package dev.quoin.kv;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reads of a transaction, which see its own writes. Those of a {@link Transaction} are
 * validated when it commits, and those of {@link OpenTransaction#unchecked} are not.
 */
public interface Reads {
  /** Returns the entry for a key, or empty if it is absent. */
  Optional<Entry> get(String keyspace, Bytes key);

  /** Returns the entries that exist for the given keys, in the iteration order of the keys. */
  Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys);

  /** Reads one page of a scan, ignoring the scan's read options. */
  Page scan(String keyspace, Scan scan);

  /**
   * Reads one page of each scan, as {@link #scan} does, and returns the pages in the same order. A
   * client sends up to 64 scans at once, so that they take about as long as one.
   */
  default List<Page> scanAll(String keyspace, List<Scan> scans) {
    return scans.stream().map(scan -> scan(keyspace, scan)).toList();
  }
}
