package dev.quoin.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a scan. Its entries are read from a single point in time (in a cluster, one for each
 * shard), but different pages are read at different times.
 *
 * @param entries the entries, in scan order
 * @param next the scan to pass to {@link Keyspace#scan} for the next page, or {@code null} if this
 *     is the last page
 */
public record Page(List<Entry> entries, @Nullable Scan next) {
  /** Creates a page with an unmodifiable copy of the entries. */
  public Page {
    entries = List.copyOf(entries);
  }
}
