package dev.quoin.kv.cluster.shard.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage.Stored;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Serves transfers of entries. Opens an engine snapshot for each requester, and closes it after a
 * period without reads. Thread-safe; blocks on disk I/O.
 */
final class DifferenceSource {
  /** A page ends once its full entries reach this size. */
  private static final int PAGE_BYTES = 512 << 10;

  /** A page also ends once this many bytes have been scanned, which keeps each task short. */
  private static final int READ_BYTES = 4 << 20;

  /** The maximum number of open snapshots. The least recently read one is evicted. */
  private static final int MAX_OPEN = 4;

  /** How long a snapshot stays after its last page, in case the response is lost. */
  private static final long FINISHED_NANOS = Duration.ofSeconds(2).toNanos();

  private static final class OpenSnapshot {
    final StorageEngine engine;
    final FrozenState state;
    volatile long usedAtNanos;
    volatile boolean isFinished;

    OpenSnapshot(SnapshotSource.Origin origin, long nowNanos) {
      this.engine = origin.engine();
      this.state = origin.machine().freeze();
      this.usedAtNanos = nowNanos;
    }
  }

  private final SnapshotSource.Origin origin;
  private final Platform platform;

  @GuardedBy("this")
  private final Map<Long, OpenSnapshot> snapshots = new HashMap<>();

  @GuardedBy("this")
  private boolean closed;

  DifferenceSource(SnapshotSource.Origin origin, Platform platform) {
    this.origin = origin;
    this.platform = platform;
  }

  synchronized Difference open() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the replica is closed");
    }
    if (snapshots.size() >= MAX_OPEN) {
      OpenSnapshot oldest =
          Collections.min(snapshots.values(), Comparator.comparingLong(all -> all.usedAtNanos));
      closeMatching(oldest::equals);
    }
    OpenSnapshot fresh = new OpenSnapshot(origin, platform.clock().nanos());
    long id = platform.random().nextLong() >>> 1;
    snapshots.put(id, fresh);
    return new Difference(
        id, fresh.state.index(), fresh.engine.statistics().liveBytes(), fresh.state.tables());
  }

  private synchronized OpenSnapshot find(long id) {
    OpenSnapshot found = snapshots.get(id);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "snapshot " + id + " is no longer open; request a new one");
    }
    found.usedAtNanos = platform.clock().nanos();
    return found;
  }

  DifferencePage page(DifferencePage.Location location) {
    OpenSnapshot open = find(location.id());
    DifferencePage page =
        read(
            open.state,
            location,
            damage -> {
              if (open.engine.equals(origin.engine())) {
                origin.damaged(damage);
              }
            });
    List<String> tables = open.state.tables();
    open.isFinished = page.end() == null && tables.indexOf(location.table()) == tables.size() - 1;
    return page;
  }

  /**
   * Reads a page, which ends before any damage so that another source can continue there.
   *
   * @throws KvException DAMAGED or IO_ERROR if not even the first entry is readable; NOT_FOUND if
   *     the table was dropped or the snapshot has ended
   */
  static DifferencePage read(
      FrozenState state, DifferencePage.Location location, Consumer<KvException> damaged) {
    Bytes after = location.after();
    PageBuilder page = new PageBuilder(location);
    try {
      Bytes from = after == null ? null : KeyRange.after(after);
      return page.upTo(state.read(location.table(), from, page::add) == null ? null : page.last);
    } catch (KvException e) {
      if (e.code() == ErrorCode.HISTORY_GONE) {
        // The code at which a receiver of any release starts again with a new snapshot.
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "the copy cannot continue: " + e.getMessage(), e);
      } else if (TableReader.isUnreadable(e)) {
        damaged.accept(e);
        if (page.last != null) {
          return page.upTo(page.last);
        }
      }
      throw e;
    }
  }

  private static final class PageBuilder {
    private final DifferencePage.Location location;
    private final boolean versioned;
    private final List<Stored> written = new ArrayList<>();
    private final BinaryWriter kept = new BinaryWriter();
    private final CRC32C keptKeys = new CRC32C();
    private long writtenBytes;
    private long bytes;
    private @Nullable Bytes last;

    PageBuilder(DifferencePage.Location location) {
      this.location = location;
      this.versioned = StoreLayout.isKeyspace(location.table());
    }

    /** Adds an entry, or returns false if the page is full. */
    boolean add(TableReader.Row row) {
      if (writtenBytes >= PAGE_BYTES || bytes >= READ_BYTES) {
        return false;
      }
      ValueHeader header = versioned ? row.header() : null;
      Bytes key = row.key();
      Stored entry = new Stored(key, row.stored());
      bytes += entry.bytes();
      last = key;

      // An empty receiver also lacks the imported records that have index 0.
      if (header != null && location.since() > 0 && header.index() <= location.since()) {
        int checksum = ValueHeader.checksum(row.stored());
        for (int shift = 24; shift >= 0; shift -= 8) {
          kept.octet(checksum >>> shift);
        }
        keptKeys.update(key.asByteBuffer());
      } else {
        written.add(entry);
        writtenBytes += entry.bytes();
      }
      return true;
    }

    DifferencePage upTo(@Nullable Bytes end) {
      return new DifferencePage(end, written, kept.finish(), (int) keptKeys.getValue(), bytes);
    }
  }

  /**
   * Closes the snapshots that have not been read for {@code keepNanos}, and sooner those that were
   * read to their end. Each keeps the old files of the whole engine on disk.
   */
  void tick(long keepNanos) {
    long now = platform.clock().nanos();
    closeMatching(state ->
        now - state.usedAtNanos
            >= (state.isFinished ? Math.min(keepNanos, FINISHED_NANOS) : keepNanos));
  }

  synchronized boolean isOpen() {
    return !snapshots.isEmpty();
  }

  synchronized void close() {
    closed = true;
    closeMatching(state -> true);
  }

  private synchronized void closeMatching(Predicate<OpenSnapshot> which) {
    snapshots
        .values()
        .removeIf(open -> {
          boolean matches = which.test(open);
          if (matches) {
            open.state.close();
          }
          return matches;
        });
  }
}
