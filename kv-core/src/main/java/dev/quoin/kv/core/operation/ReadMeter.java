package dev.quoin.kv.core.operation;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** Counts the entries that a query collects, and ends the query if there is no room for them. */
@FunctionalInterface
public interface ReadMeter {
  /** Counts nothing. The query's own limit still applies. */
  ReadMeter NONE = (entries, bytes) -> {};

  /**
   * Reports the totals so far. A query that is retried starts from zero again.
   *
   * @param bytes the size of the entries' keys and values
   * @throws KvException TOO_LARGE or OVERLOADED
   */
  void collected(int entries, long bytes);

  /** Reports the entries of a finished query. Responses without a list of entries are ignored. */
  default void collected(Response response) {
    List<Entry> entries = entries(response);
    collected(entries.size(), bytes(entries));
  }

  /** Returns the entries of a page or a {@code getAll}, and otherwise an empty list. */
  static List<Entry> entries(Response response) {
    if (response instanceof Response.Page page) {
      return page.entries();
    }
    return response instanceof Response.Entries all ? all.entries() : List.of();
  }

  /** Returns the size of the keys and values. */
  static long bytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.key().length() + entry.value().length();
    }
    return bytes;
  }
}
