package dev.quoin.kv.tck.search;

import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedPage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Follows the pages of a scan. */
public final class Pages {
  /** More pages than any program has keys. */
  private static final int MAX_PAGES = 1_000;

  private Pages() {}

  /** Returns the entries of all pages, each of which is a {@link Page} or a {@link TypedPage}. */
  public static List<Object> all(Scan scan, Function<Scan, Object> read) {
    List<Object> entries = new ArrayList<>();
    Scan next = scan;
    for (int pages = 0; next != null; pages++) {
      if (pages == MAX_PAGES) {
        throw new AssertionError("the scan does not end; its next page is " + next);
      }
      Object page = read.apply(next);
      if (page instanceof TypedPage<?, ?> typed) {
        entries.addAll(typed.entries());
        next = typed.next();
      } else {
        entries.addAll(((Page) page).entries());
        next = ((Page) page).next();
      }
    }
    return entries;
  }
}
