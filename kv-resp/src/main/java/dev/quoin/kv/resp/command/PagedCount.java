package dev.quoin.kv.resp.command;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The progress of counting a keyspace in pages, so that no request's duration depends on its size.
 *
 * @param keys the number of keys counted so far
 * @param rest the range that remains, or null if the count is complete
 */
record PagedCount(String keyspace, long keys, @Nullable KeyRange rest) {
  private static final int PAGE_KEYS = 1000;

  static PagedCount of(String keyspace) {
    return new PagedCount(keyspace, 0, KeyRange.all());
  }

  boolean isComplete() {
    return rest == null;
  }

  /** Returns the request for the next page of an incomplete count. */
  Request request() {
    return new Request.Scan(
        keyspace, Scan.range(Objects.requireNonNull(rest)).keysOnly().limit(PAGE_KEYS), 1);
  }

  PagedCount plus(Response.Page page) {
    List<Entry> entries = page.entries();
    boolean more = page.more() || entries.size() == PAGE_KEYS;
    return new PagedCount(
        keyspace,
        keys + entries.size(),
        more ? new KeyRange(KeyRange.after(entries.get(entries.size() - 1).key()), null) : null);
  }
}
