package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a {@link Lookup} has selected, sorted by value and then by key. A row with several
 * matching values appears at the first of them. Immutable; each read queries the store.
 *
 * <p>A read returns only rows that match. {@link #first} and {@link #page} return each row once, in
 * the order of the values that they return. They leave out a row only if, at some time during the
 * call, it did not match or belonged to another page. That takes a record store on one shard, and
 * results whose index entries fit in one page of a scan.
 *
 * <p>Otherwise, as in a stream or from one page to the next, a row that moves within the index can
 * be missed or appear twice. In a transaction a read is serializable, and in a snapshot it is
 * exact.
 *
 * <p>A read fails with {@link ErrorCode#UNAVAILABLE} if the index of a large table is still being
 * built (see {@link Table#awaitIndexes}), and with {@link ErrorCode#NOT_FOUND} if it was dropped.
 *
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public final class Selection<K, V> {
  /**
   * A stream often ends early, and a transaction conflicts with writes to all that it has fetched.
   */
  private static final int FIRST_BATCH = 16;

  private static final int MAX_BATCH = 4 * RecordReads.BATCH;

  record Hit<V>(ScanWindow.Position position, StoredRow<V> row) {
    int bytes() {
      return requireNonNull(row.bytes).length();
    }
  }

  /** The first rows of a window. There is at least one if more may follow. */
  record Found<V>(List<Hit<V>> hits, boolean mayHaveMore) {}

  /** Reads the rows of a table in the order of an index or of their keys. */
  interface Finder<V> {
    /** Returns up to {@code count} rows, and ends early once they have about {@code maxBytes}. */
    Found<V> find(ScanWindow window, long count, long maxBytes);

    /** Counts the rows of a range, or returns nothing if that takes reading them. */
    OptionalLong count(KeyRange range);

    /** Returns whether a row that was found in a range belongs there with its current value. */
    boolean matches(StoredRow<V> row, KeyRange range);

    /** Returns a finder for ranges that have a single value. */
    default Finder<V> forOneValue() {
      return this;
    }

    /** Returns whether a write can change the position of a row that stays within a range. */
    default boolean canRowsMove() {
      return false;
    }
  }

  private final TableReader<K, V> table;
  private final TableLayout<K, V> layout;
  private final Finder<V> finder;
  private final ScanWindow window;

  Selection(TableReader<K, V> table, Finder<V> finder, ScanWindow window) {
    this.table = table;
    this.layout = table.layout;
    this.finder = finder;
    this.window = window;
  }

  /** Returns the same rows in the opposite order. */
  public Selection<K, V> reversed() {
    return new Selection<>(
        table, finder, new ScanWindow(window.range(), !window.isReverse(), null));
  }

  /** Reads the first rows, up to a positive number. */
  public List<Row<K, V>> first(int count) {
    return decode(finder.find(window, checkPositive(count), Long.MAX_VALUE).hits);
  }

  /**
   * Reads a fixed number of rows, and returns a token with which a later call, even in another
   * process, continues after them. A token does not expire. It reveals the value and key of its
   * page's last row.
   *
   * @param token the {@link ResultPage#nextToken} of the previous page; null or empty for the first
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the size is not positive, or the
   *     token was changed or belongs to another selection, such as a range with other bounds
   */
  public ResultPage<Row<K, V>> page(int size, @Nullable String token) {
    ScanWindow rest = token == null || token.isEmpty() ? window : window.resume(token);
    if (rest == null) {
      throw invalid(
          "the page token was changed, or belongs to another lookup; use the same bounds for every page, or start again without a token");
    }
    // One more row shows whether there is another page.
    List<Hit<V>> hits = finder.find(rest, checkPositive(size) + 1L, Long.MAX_VALUE).hits;
    return hits.size() <= size
        ? new ResultPage<>(decode(hits), Optional.empty())
        : new ResultPage<>(
            decode(hits.subList(0, size)), Optional.of(window.token(hits.get(size - 1).position)));
  }

  /**
   * Returns a stream that fetches rows as it needs them. It need not be closed. Outside a snapshot,
   * it does not end while rows are added ahead of it faster than it is consumed.
   */
  public Stream<Row<K, V>> stream() {
    return hits().map(hit -> layout.decode(hit.row));
  }

  /**
   * Returns the number of selected rows. It counts keys or index entries without reading rows,
   * unless the index is incomplete or a row could have several entries here.
   *
   * <p>Counting takes one or two requests, except in a transaction, where it scans all of those
   * keys.
   */
  public long count() {
    return finder.count(window.range()).orElseGet(() -> hits().count());
  }

  /**
   * Deletes the rows that still match when their turn comes, and returns their number. Outside a
   * transaction, it deletes them in atomic batches, and a failure says how many were deleted. It
   * leaves no row that has matched for the whole call, and so goes on while matching rows arrive
   * faster than it deletes.
   *
   * <p>It repeats its pass until one batch holds the rest, so that it also finds a row that has
   * moved within the index. Beside other writers, it makes its batches smaller.
   *
   * @throws KvException with {@link ErrorCode#UNSUPPORTED} in a snapshot
   */
  public long deleteAll() {
    BulkWrite<V> deletion = table.deletion(row -> finder.matches(row, window.range()));
    // A row can move behind a pass of several batches, so the last pass must have only one.
    for (boolean isFirstPass = true; ; isFirstPass = false) {
      Batches pass = new Batches(isFirstPass ? FIRST_BATCH : MAX_BATCH);
      long deleted = deletion.run(StreamSupport.stream(pass, false).map(Hit::row).iterator());
      if (pass.fetches == 1 || !finder.canRowsMove() || deletion.isInTransaction()) {
        // A delete makes all that was read before it durable.
        if (!deletion.isInTransaction() && (deleted == 0 || !isFirstPass || pass.fetches > 1)) {
          layout.context.awaitDurableScans();
        }
        return deleted;
      }
    }
  }

  private Stream<Hit<V>> hits() {
    return StreamSupport.stream(new Batches(FIRST_BATCH), false);
  }

  private List<Row<K, V>> decode(List<Hit<V>> hits) {
    return hits.stream().map(hit -> layout.decode(hit.row)).toList();
  }

  private int checkPositive(int count) {
    if (count < 1) {
      throw invalid("number of rows: " + count + " (expected: > 0)");
    }
    return count;
  }

  private KvException invalid(String why) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, layout + ": " + why);
  }

  /** Fetches growing batches, of about one page of a scan at most. */
  private final class Batches extends Spliterators.AbstractSpliterator<Hit<V>> {
    private final Deque<Hit<V>> fetched = new ArrayDeque<>();
    private @Nullable ScanWindow rest = window;
    private long count;
    private long fetches;

    Batches(int firstCount) {
      super(Long.MAX_VALUE, ORDERED | NONNULL);
      this.count = firstCount;
    }

    @Override
    public boolean tryAdvance(Consumer<? super Hit<V>> action) {
      if (fetched.isEmpty() && rest != null) {
        Found<V> found = finder.find(rest, count, RecordReads.BATCH_BYTES);
        fetches++;
        fetched.addAll(found.hits);
        rest = found.mayHaveMore ? window.after(fetched.getLast().position) : null;
        long bytes = fetched.stream().mapToLong(Hit::bytes).sum();
        if (fetched.size() < count) {
          count = fetched.size();
        } else if (bytes < Scan.DEFAULT_PAGE_BYTES / 4 && count <= RecordReads.BATCH) {
          count = Math.min(4 * count, MAX_BATCH);
        }
      }
      Hit<V> next = fetched.poll();
      if (next != null) {
        action.accept(next);
      }
      return next != null;
    }
  }
}
