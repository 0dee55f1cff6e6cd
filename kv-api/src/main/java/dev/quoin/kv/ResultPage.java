package dev.quoin.kv;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A fixed number of entries for a user to page through; see {@link Keyspace#page}.
 *
 * @param entries the entries, in scan order. Only the last page has fewer than requested
 * @param nextToken the token of the next page, which is safe in a URL, or empty after the last page
 * @param <E> the type of the entries
 */
public record ResultPage<E>(List<E> entries, Optional<String> nextToken) {
  /** Creates a page with an unmodifiable copy of the entries. */
  public ResultPage {
    entries = List.copyOf(entries);
    Objects.requireNonNull(nextToken, "nextToken");
  }
}
