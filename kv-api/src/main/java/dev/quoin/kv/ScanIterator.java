package dev.quoin.kv;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over all entries of a scan. It fetches pages on demand, so {@link #hasNext} and
 * {@link #next} may block and may throw {@link KvException}. Each page is read at a different point
 * in time, so the iteration is not a snapshot, and does not end while entries are appended faster
 * than it reads; see {@link Kv#read}. The iterator holds no resources and is not thread-safe.
 */
public final class ScanIterator implements Iterator<Entry> {
  private static final int FIRST_PAGE_BYTES = 4 << 10;
  private static final int GROWTH = 8;

  private final Function<Scan, Page> reader;
  private final boolean grows;
  private @Nullable Scan next;
  private List<Entry> page = List.of();
  private int position;

  /** Creates an iterator at the start of {@code scan}, without reading anything yet. */
  public ScanIterator(Keyspace keyspace, Scan scan) {
    this(keyspace::scan, scan, false);
  }

  private ScanIterator(Function<Scan, Page> reader, Scan scan, boolean grows) {
    this.reader = reader;
    this.grows = grows;
    this.next = grows ? scan.pageBytes(FIRST_PAGE_BYTES) : scan;
  }

  /**
   * Returns a lazy stream of all pages that {@code reader} returns for a scan. A stream often ends
   * early, as in {@code findFirst}, and a transaction conflicts with writes to all that it has
   * fetched. So the pages start small, unless the scan says how much to read.
   */
  static Stream<Entry> stream(Function<Scan, Page> reader, Scan scan) {
    int order = Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL;
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(new ScanIterator(reader, scan, !scan.hasSize()), order),
        false);
  }

  @Override
  public boolean hasNext() {
    while (position == page.size() && next != null) {
      int pageBytes = next.pageBytes();
      Page read = reader.apply(next);
      page = read.entries();
      next = read.next();
      if (grows && next != null) {
        next = next.pageBytes(Math.min(Scan.DEFAULT_PAGE_BYTES, GROWTH * pageBytes));
      }
      position = 0;
    }
    return position < page.size();
  }

  /** Reads full pages from now on, because the caller takes every entry. */
  @Override
  public void forEachRemaining(Consumer<? super Entry> action) {
    if (grows && next != null) {
      next = next.pageBytes(Scan.DEFAULT_PAGE_BYTES);
    }
    Iterator.super.forEachRemaining(action);
  }

  @Override
  public Entry next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the scan has no more entries");
    }
    return page.get(position++);
  }
}
