package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All that a {@link LastWriteWinsStore} has, in the order of keyspaces and keys, so that another
 * one can find out what it lacks: first the sums are compared, then one page after the other is
 * gone through. The one who asks says in a few bytes for each key what he has; whoever answers says
 * the rest. Thread-safe.
 */
public final class ContentPages implements AutoCloseable {
  /** Before all keys. */
  public static final Place BEGIN = new Place(0, Bytes.EMPTY);

  private static final int KEYS_AT_ONCE = 8_192;

  /** How many keys are looked at for a page, so that it is there in time though little differs. */
  private static final int LOOKED_AT = 200_000;

  /**
   * A key, which may not be there.
   *
   * @param keyspace the number of its keyspace
   */
  public record Place(int keyspace, Bytes key) {}

  /**
   * What somebody has.
   *
   * @param from the first key
   * @param to the key after the last one, or null if there is none
   * @param known short forms of the identities of the writes in between
   */
  public record Summary(Place from, @Nullable Place to, List<Integer> known) {
    /** Keeps a copy. */
    public Summary {
      known = List.copyOf(known);
    }
  }

  /**
   * What he lacks.
   *
   * @param next where to go on, or null if that was all up to the end of the summary
   */
  public record Page(List<Cell> cells, @Nullable Place next) {
    /** Keeps a copy. */
    public Page {
      cells = List.copyOf(cells);
    }
  }

  /** Is shown one write after the other until it has enough. */
  private interface Visitor {
    boolean visit(Cell cell);
  }

  private final StorageEngine engine;
  private final ContentDigest digest;
  private final Set<Integer> unread = new TreeSet<>();
  private @Nullable Snapshot unsummed;
  private volatile boolean ready;

  ContentPages(StorageEngine engine, ContentDigest digest) {
    this.engine = engine;
    this.digest = digest;
    this.unread.addAll(keyspaces());
    this.unsummed = unread.isEmpty() ? null : engine.snapshot();
    this.ready = unread.isEmpty();
  }

  /** Returns the numbers of the keyspaces to which something was written. */
  Set<Integer> keyspaces() {
    Set<Integer> numbers = new TreeSet<>();
    for (String table : engine.tableNames()) {
      if (StoreLayout.isKeyspace(table)) {
        numbers.add(Integer.parseInt(table.substring(1)));
      }
    }
    numbers.remove(ExpiryIndex.KEYSPACE);
    return numbers;
  }

  /**
   * Adds up what was there when the store was opened; what was written since is added already.
   * Blocks while it reads all of it. Once.
   */
  public synchronized void sumUp() {
    Snapshot content = unsummed;
    if (ready || content == null) {
      return;
    }
    for (int keyspace : unread) {
      scan(
          content,
          new Place(keyspace, Bytes.EMPTY),
          cell -> {
            digest.add(hash(cell), LastWriteWinsStore.weight(cell));
            return true;
          });
    }
    close();
    ready = true;
  }

  private static long hash(Cell cell) {
    return ContentDigest.hash(cell.keyspace(), cell.key());
  }

  /** Has everything added up again, as the sums do not agree with what is there. */
  synchronized void restart() {
    close();
    ready = false;
    digest.clear();
    unread.clear();
    unread.addAll(keyspaces());
    unsummed = engine.snapshot();
  }

  /** Returns the sums that are compared, or null while they are not known. */
  public long @Nullable [] sums() {
    boolean wasReady = ready;
    long[] sums = digest.sums();
    return wasReady && ready ? sums : null;
  }

  /** Takes a keyspace out that is about to be dropped. */
  void forget(int keyspace) {
    sumUp();
    scan(
        engine,
        new Place(keyspace, Bytes.EMPTY),
        cell -> {
          digest.add(hash(cell), -LastWriteWinsStore.weight(cell));
          return true;
        });
  }

  /** Returns a page of what was written after a hybrid time, and of all removals. */
  public Page since(long hybridTime, Place from, int most) {
    List<Cell> cells = new ArrayList<>();
    Place[] next = new Place[1];
    long[] bytes = new long[1];
    scanAll(
        from,
        cell -> {
          ValueHeader header = cell.intactHeader();
          if (header != null
              && (Long.compareUnsigned(header.index(), hybridTime) >= 0
                  || Cell.isRemoval(header))) {
            if (bytes[0] >= most) {
              next[0] = new Place(cell.keyspace(), cell.key());
              return false;
            }
            cells.add(cell);
            bytes[0] += cell.key().length() + cell.stored().length();
          }
          return true;
        });
    return new Page(cells, next[0]);
  }

  /** Shows the writes of one keyspace from a key on; returns whether the visitor had enough. */
  private boolean scan(StorageReader reader, Place from, Visitor visitor) {
    Table table = engine.table(StoreLayout.table(from.keyspace()));
    KeyRange range = from.key().isEmpty() ? KeyRange.all() : KeyRange.atLeast(from.key());
    try (Cursor cursor = reader.scan(table, ScanRange.forward(range))) {
      while (cursor.next()) {
        if (!visitor.visit(new Cell(from.keyspace(), cursor.key(), cursor.value()))) {
          return true;
        }
      }
    }
    return false;
  }

  private void scanAll(Place from, Visitor visitor) {
    for (int keyspace : keyspaces()) {
      if (keyspace >= from.keyspace()) {
        Place first = keyspace == from.keyspace() ? from : new Place(keyspace, Bytes.EMPTY);
        if (scan(engine, first, visitor)) {
          return;
        }
      }
    }
  }

  /** Returns what tells a write from all others; 0 if it is damaged, and is to be had anew. */
  private static long identity(Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null ? 0 : ContentDigest.identity(hash(cell), header, cell.stored());
  }

  /** Returns what becomes of a write sooner or later: one that has expired is a removal. */
  private static Cell asOf(long now, Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null || Cell.isRemoval(header) || !header.isExpiredAt(now)
        ? cell
        : Cell.removal(cell.keyspace(), cell.key(), header);
  }

  /**
   * Says what is here from a key on, up to some thousand keys.
   *
   * @param buckets the parts of keys that are concerned
   * @param salt another one for each comparison, as short forms may be equal by accident
   * @param now the hybrid time, by which entries have expired
   */
  public Summary summary(Place from, BitSet buckets, long salt, long now) {
    List<Integer> known = new ArrayList<>();
    Place[] end = new Place[1];
    int[] looked = new int[1];
    scanAll(
        from,
        cell -> {
          if (known.size() == KEYS_AT_ONCE || looked[0]++ == LOOKED_AT) {
            end[0] = new Place(cell.keyspace(), cell.key());
            return false;
          }
          if (buckets.get(ContentDigest.bucket(hash(cell)))) {
            known.add(ContentDigest.salted(identity(asOf(now, cell)), salt));
          }
          return true;
        });
    return new Summary(from, end[0], known);
  }

  /**
   * Returns writes that are here and not in a summary.
   *
   * @param buckets as for the summary, and so the salt and the time
   * @param most after how many bytes the page ends
   */
  public Page missing(Summary summary, BitSet buckets, long salt, long now, int most) {
    Set<Integer> known = new HashSet<>(summary.known());
    List<Cell> cells = new ArrayList<>();
    long[] bytes = new long[1];
    Place[] next = new Place[1];
    int[] looked = new int[1];
    Place end = summary.to();
    scanAll(
        summary.from(),
        there -> {
          Cell cell = asOf(now, there);
          if (end != null && isBefore(end, cell)) {
            return false;
          } else if (looked[0]++ == LOOKED_AT) {
            next[0] = new Place(cell.keyspace(), cell.key());
            return false;
          }
          long identity = buckets.get(ContentDigest.bucket(hash(cell))) ? identity(cell) : 0;
          if (identity != 0 && !known.contains(ContentDigest.salted(identity, salt))) {
            if (bytes[0] >= most) {
              next[0] = new Place(cell.keyspace(), cell.key());
              return false;
            }
            cells.add(cell);
            bytes[0] += cell.key().length() + cell.stored().length();
          }
          return true;
        });
    return new Page(cells, next[0] != null ? next[0] : end);
  }

  /** Returns whether a write is at or behind the end. */
  private static boolean isBefore(Place end, Cell cell) {
    return end.keyspace() < cell.keyspace()
        || (end.keyspace() == cell.keyspace() && end.key().compareTo(cell.key()) <= 0);
  }

  /** Lets go of what {@link #sumUp} would have read. May be called twice. */
  @Override
  public synchronized void close() {
    Snapshot content = unsummed;
    unsummed = null;
    if (content != null) {
      content.close();
    }
  }
}
