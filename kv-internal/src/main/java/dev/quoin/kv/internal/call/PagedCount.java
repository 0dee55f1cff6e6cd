package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The progress of counting a range in pages, so that no request's duration depends on its size.
 * This is several times slower than one request, and not a snapshot.
 *
 * @param keys the number of keys counted so far
 * @param rest the range that remains, or null if the count is complete
 */
public record PagedCount(String keyspace, long keys, @Nullable KeyRange rest) {
  /** Small, because a node also reads the values of the keys that it returns. */
  private static final int PAGE_KEYS = 1000;

  /** Starts a count of a whole keyspace. */
  public static PagedCount of(String keyspace) {
    return new PagedCount(keyspace, 0, KeyRange.all());
  }

  /** Returns whether a count in one request may have failed because the range is large. */
  public static boolean mayHelpAfter(ErrorCode code) {
    // A cluster reports a shard that responds too late as unavailable.
    return code == ErrorCode.DEADLINE_EXCEEDED || code == ErrorCode.UNAVAILABLE;
  }

  /** Returns whether all pages have been counted. */
  public boolean isComplete() {
    return rest == null;
  }

  /** Returns the request for the next page of an incomplete count. */
  public Request.Scan request() {
    return new Request.Scan(
        keyspace, Scan.range(Objects.requireNonNull(rest)).keysOnly().limit(PAGE_KEYS), 1);
  }

  /** Returns the progress after the response to {@link #request}. */
  public PagedCount plus(Response.Page page) {
    List<Entry> entries = page.entries();
    KeyRange next = null;
    if (page.more() || entries.size() == PAGE_KEYS) {
      Bytes last = entries.getLast().key();
      next = new KeyRange(KeyRange.after(last), Objects.requireNonNull(rest).to());
    }
    return new PagedCount(keyspace, keys + entries.size(), next);
  }
}
