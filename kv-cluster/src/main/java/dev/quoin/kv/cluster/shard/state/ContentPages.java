package dev.quoin.kv.cluster.shard.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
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
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pages through the cells of a {@link LastWriteWinsStore} in keyspace and key order, for
 * anti-entropy repair. Two replicas first compare digests. For the buckets that differ, the
 * requester sends a {@link Summary} with a few bytes per key, and the responder returns the cells
 * that the summary lacks. Thread-safe.
 */
public final class ContentPages implements AutoCloseable {
  /** The position before all keys. */
  public static final Position BEGIN = new Position(0, Bytes.EMPTY);

  private static final int MAX_SUMMARY_KEYS = 8_192;

  /** The maximum number of keys examined for a page, which bounds its time if few keys differ. */
  private static final int MAX_EXAMINED = 200_000;

  /** The cells that a requester has room for. */
  public enum Scope {
    ALL,

    /** Writes of the keys that it holds. Its summary also has a fingerprint of each key. */
    HELD_KEYS,

    /** Deletions of those keys. */
    DELETIONS;

    /** Returns whether the scope includes a cell, given whether the requester holds its key. */
    public boolean includes(Cell cell, BooleanSupplier isHeld) {
      return this == ALL
          || cell.keyspace() == RangeTombstone.KEYSPACE
          || ((this == HELD_KEYS || cell.isTombstone()) && isHeld.getAsBoolean());
    }
  }

  /** A position in keyspace and key order. The key need not exist. */
  public record Position(int keyspace, Bytes key) {}

  /**
   * The cells that a replica has in a range.
   *
   * @param from the start of the range, inclusive
   * @param to the end of the range, exclusive, or null if it is unbounded
   * @param known the salted fingerprints of the cells
   */
  public record Summary(Position from, @Nullable Position to, List<Integer> known, Scope scope) {
    public Summary {
      known = List.copyOf(known);
    }
  }

  /** A page of cells for another replica, and where the next page starts (null at the end). */
  public record Page(List<Cell> cells, @Nullable Position next) {
    public Page {
      cells = List.copyOf(cells);
    }
  }

  private final StorageEngine engine;
  private final ContentDigest digest;

  @GuardedBy("this")
  private final Set<Integer> unread = new TreeSet<>();

  @GuardedBy("this")
  private @Nullable Snapshot undigested;

  private volatile boolean ready;
  private volatile boolean isClosed;

  /** The keyspaces that are being dropped, which no page includes. */
  private final Set<Integer> hidden = new ConcurrentSkipListSet<>();

  /** The hidden keyspaces whose cells the digest still counts. */
  private final Set<Integer> unsubtracted = new ConcurrentSkipListSet<>();

  ContentPages(StorageEngine engine, ContentDigest digest) {
    this.engine = engine;
    this.digest = digest;
    this.unread.addAll(keyspaces());
    this.undigested = unread.isEmpty() ? null : snapshot(engine);
    this.ready = unread.isEmpty();
  }

  /** Returns the numbers of the keyspaces that have a table and are not hidden. */
  Set<Integer> keyspaces() {
    // Read first, because a drop that ends meanwhile removes the table and then its number here.
    Set<Integer> omitted = Set.copyOf(hidden);
    Set<Integer> numbers = new TreeSet<>();
    for (String table : engine.tableNames()) {
      if (StoreLayout.isKeyspace(table)) {
        numbers.add(Integer.parseInt(table.substring(1)));
      }
    }
    numbers.remove(ExpiryIndex.KEYSPACE);
    numbers.removeAll(omitted);
    return numbers;
  }

  /**
   * Adds the cells that existed at opening or at {@link #restart} to the digest; later writes add
   * themselves. Blocks while it reads them all. Does nothing if the digest is complete.
   */
  public synchronized void computeDigest() {
    Snapshot content = undigested;
    if (ready || content == null) {
      return;
    }
    digest.add(digestOf(content, unread), 1);
    releaseSnapshot();
    ready = true;
  }

  private ContentDigest digestOf(StorageReader reader, Set<Integer> keyspaces) {
    ContentDigest part = new ContentDigest();
    for (int keyspace : keyspaces) {
      scan(
          reader,
          new Position(keyspace, Bytes.EMPTY),
          cell -> {
            if (isClosed) {
              throw KvException.notApplied(ErrorCode.CLOSED, "the replica is closed");
            }
            part.add(hash(cell), LastWriteWinsStore.weight(cell));
            return true;
          });
    }
    return part;
  }

  private static long hash(Cell cell) {
    return ContentDigest.hash(cell.keyspace(), cell.key());
  }

  /** Resets the digest, so that {@link #computeDigest} computes it again. */
  synchronized void restart() {
    releaseSnapshot();
    ready = false;
    digest.clear();
    unsubtracted.clear();
    unread.clear();
    unread.addAll(keyspaces());
    undigested = snapshot(engine);
  }

  private static Snapshot snapshot(StorageEngine engine) {
    Snapshot snapshot = engine.snapshot();
    snapshot.markAsLongLived();
    return snapshot;
  }

  /** Returns false until {@link #computeDigest} has finished, and during a drop. */
  public boolean hasDigest() {
    return unsubtracted.isEmpty() && ready;
  }

  /** Returns the digest's sums, or null unless {@link #hasDigest}. */
  public long @Nullable [] sums() {
    boolean wasComplete = hasDigest();
    long[] sums = digest.sums();
    return wasComplete && hasDigest() ? sums : null;
  }

  /** Leaves keyspaces out of all pages. Their cells must not change from now on. */
  void hide(List<Integer> keyspaces) {
    hidden.addAll(keyspaces);
    unsubtracted.addAll(keyspaces);
    if (!ready) {
      restart();
    }
  }

  /** Returns a live view of the hidden keyspaces. */
  Set<Integer> hidden() {
    return hidden;
  }

  /** Subtracts a hidden keyspace from the digest, unless that is done. Reads all its cells. */
  void subtract(int keyspace) {
    if (unsubtracted.contains(keyspace)) {
      digest.add(digestOf(engine, Set.of(keyspace)), -1);
      unsubtracted.remove(keyspace);
    }
  }

  /** Forgets a hidden keyspace whose table is gone. */
  void dropped(int keyspace) {
    hidden.remove(keyspace);
  }

  /** Returns a page of the cells written at or after a hybrid time, and of all tombstones. */
  public Page since(long hybridTime, Position from, int maxBytes) {
    List<Cell> cells = new ArrayList<>();
    Position[] next = new Position[1];
    long[] bytes = new long[1];
    scanAll(
        from,
        cell -> {
          ValueHeader header = cell.intactHeader();
          if (header != null
              && (Long.compareUnsigned(header.index(), hybridTime) >= 0 || cell.isDeletion())) {
            if (bytes[0] >= maxBytes) {
              next[0] = new Position(cell.keyspace(), cell.key());
              return false;
            }
            cells.add(detached(cell));
            bytes[0] += cell.key().length() + cell.stored().length();
          }
          return true;
        });
    return new Page(cells, next[0]);
  }

  /** Copies a cell, which may be a view of an array that also holds the entries around it. */
  public static Cell detached(Cell cell) {
    return new Cell(
        cell.keyspace(),
        Bytes.copyOf(cell.key().asByteBuffer()),
        Bytes.copyOf(cell.stored().asByteBuffer()));
  }

  /** Visits a keyspace's cells from a key on. Returns true once the visitor returns false. */
  private boolean scan(StorageReader reader, Position from, Predicate<Cell> visitor) {
    Table table = engine.table(StoreLayout.table(from.keyspace()));
    // A damaged cell counts as absent, so that another replica sends it again.
    TableReader cells =
        TableReader.of(engine, reader)
            .reporting(unreadable -> {
              if (unreadable.key() == null) {
                throw unreadable.cause();
              }
            });
    return cells.read(
            table,
            from.key(),
            row -> visitor.test(new Cell(from.keyspace(), row.key(), row.stored())))
        != null;
  }

  /** Visits the cells of all keyspaces from a position on, until the visitor returns false. */
  void scanAll(Position from, Predicate<Cell> visitor) {
    for (int keyspace : keyspaces()) {
      if (keyspace >= from.keyspace()) {
        Position first = keyspace == from.keyspace() ? from : new Position(keyspace, Bytes.EMPTY);
        if (scan(engine, first, visitor)) {
          return;
        }
      }
    }
  }

  /** Returns a cell's fingerprint, or 0 if it is damaged and must be fetched again. */
  private static long fingerprint(Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null ? 0 : ContentDigest.fingerprint(hash(cell), header, cell.stored());
  }

  /** Returns the cell, or the tombstone that a sweep will replace it with if it has expired. */
  private static Cell asOf(long now, Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null || Cell.isRemoval(header) || !header.isExpiredAt(now)
        ? cell
        : cell.expired(header);
  }

  /**
   * Summarizes up to a few thousand cells, starting at {@code from}.
   *
   * @param buckets the buckets to include
   * @param salt a new value for each comparison, because shortened fingerprints can collide
   * @param now the hybrid time that decides which entries have expired
   */
  public Summary summary(Position from, BitSet buckets, long salt, long now, Scope scope) {
    List<Integer> known = new ArrayList<>();
    Position[] end = new Position[1];
    int[] examined = new int[1];
    scanAll(
        from,
        cell -> {
          if (known.size() >= MAX_SUMMARY_KEYS || examined[0]++ == MAX_EXAMINED) {
            end[0] = new Position(cell.keyspace(), cell.key());
            return false;
          }
          if (buckets.get(ContentDigest.bucket(hash(cell)))) {
            known.add(ContentDigest.salted(fingerprint(asOf(now, cell)), salt));
            if (scope != Scope.ALL) {
              known.add(ContentDigest.salted(hash(cell), salt));
            }
          }
          return true;
        });
    return new Summary(from, end[0], known, scope);
  }

  /**
   * Returns the cells of this replica that another replica's summary lacks. The buckets, salt and
   * time must be those of the summary.
   *
   * @param maxBytes the size in bytes at which the page is full
   */
  public Page missing(Summary summary, BitSet buckets, long salt, long now, int maxBytes) {
    Set<Integer> known = new HashSet<>(summary.known());
    List<Cell> cells = new ArrayList<>();
    long[] bytes = new long[1];
    Position[] next = new Position[1];
    int[] examined = new int[1];
    Position end = summary.to();
    scanAll(
        summary.from(),
        stored -> {
          Cell cell = asOf(now, stored);
          if (end != null && isBefore(end, cell)) {
            return false;
          } else if (examined[0]++ == MAX_EXAMINED) {
            next[0] = new Position(cell.keyspace(), cell.key());
            return false;
          }
          long fingerprint = buckets.get(ContentDigest.bucket(hash(cell))) ? fingerprint(cell) : 0;
          if (fingerprint != 0
              && !known.contains(ContentDigest.salted(fingerprint, salt))
              && summary
                  .scope()
                  .includes(cell, () -> known.contains(ContentDigest.salted(hash(cell), salt)))) {
            if (bytes[0] >= maxBytes) {
              next[0] = new Position(cell.keyspace(), cell.key());
              return false;
            }
            cells.add(detached(cell));
            bytes[0] += cell.key().length() + cell.stored().length();
          }
          return true;
        });
    return new Page(cells, next[0] != null ? next[0] : end);
  }

  /** Returns whether {@code end} is at or before the cell. */
  private static boolean isBefore(Position end, Cell cell) {
    return end.keyspace() < cell.keyspace()
        || (end.keyspace() == cell.keyspace() && end.key().compareTo(cell.key()) <= 0);
  }

  /** Ends a running {@link #computeDigest}, and releases the snapshot that it reads. Idempotent. */
  @Override
  public void close() {
    isClosed = true;
    releaseSnapshot();
  }

  private synchronized void releaseSnapshot() {
    Snapshot content = undigested;
    undigested = null;
    if (content != null) {
      content.close();
    }
  }
}
