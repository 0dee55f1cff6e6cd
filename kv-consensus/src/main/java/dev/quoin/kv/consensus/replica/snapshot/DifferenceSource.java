package dev.quoin.kv.consensus.replica.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.snapshot.DifferencePage.Stored;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

  private static final class OpenSnapshot {
    final StorageEngine engine;
    final Snapshot snapshot;
    final Map<String, Table> tables = new TreeMap<>();
    volatile long usedAtNanos;

    OpenSnapshot(StorageEngine engine, long nowNanos) {
      this.engine = engine;
      // List the tables twice, to include one that is dropped or created at the same time.
      addTables();
      this.snapshot = engine.snapshot();
      addTables();
      this.usedAtNanos = nowNanos;
    }

    private void addTables() {
      engine.tableNames().forEach(name -> tables.computeIfAbsent(name, engine::table));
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
          Collections.min(snapshots.values(), Comparator.comparing(all -> all.usedAtNanos));
      closeMatching(oldest::equals);
    }
    // Read the index first, so that it is not ahead of the snapshot.
    long index = origin.applied();
    OpenSnapshot fresh = new OpenSnapshot(origin.engine(), platform.clock().nanos());
    long id = platform.random().nextLong() >>> 1;
    snapshots.put(id, fresh);
    List<String> tables = List.copyOf(fresh.tables.keySet());
    return new Difference(id, index, fresh.engine.statistics().liveBytes(), tables);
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
    OpenSnapshot state = find(location.id());
    Table table = state.tables.get(location.table());
    if (table == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "the snapshot has no table " + location.table());
    }
    DifferencePage page;
    try {
      page = read(state.snapshot, table, location);
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED && state.engine.equals(origin.engine())) {
        origin.damaged(e);
      }
      throw e;
    }
    // A snapshot may lose a table that is dropped, and must not pass it off as empty. This then
    // fails with NOT_FOUND, and the receiver starts over.
    var unused = state.engine.get(table, Bytes.utf8("any key"));
    return page;
  }

  private static DifferencePage read(
      Snapshot snapshot, Table table, DifferencePage.Location location) {
    Bytes after = location.after();
    KeyRange rest = after == null ? KeyRange.all() : KeyRange.atLeast(KeyRange.after(after));
    PageBuilder page = new PageBuilder(location);
    try (Cursor cursor = snapshot.scan(table, ScanRange.forward(rest))) {
      while (cursor.next()) {
        if (page.add(cursor.key(), cursor.value())) {
          return page.upTo(cursor.key());
        }
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      // The table was created after the snapshot, so it is empty in the snapshot.
    }
    return page.upTo(null);
  }

  private static final class PageBuilder {
    private final DifferencePage.Location location;
    private final boolean versioned;
    private final List<Stored> written = new ArrayList<>();
    private final BinaryWriter kept = new BinaryWriter();
    private final CRC32C keptKeys = new CRC32C();
    private long writtenBytes;
    private long bytes;

    PageBuilder(DifferencePage.Location location) {
      this.location = location;
      this.versioned = StoreLayout.isKeyspace(location.table());
    }

    /** Adds an entry, and returns whether the page is now full. */
    boolean add(Bytes key, Bytes value) {
      Stored entry = new Stored(key, value);
      bytes += entry.bytes();
      ValueHeader header = versioned ? ValueHeader.decode(location.table(), key, value) : null;
      // An empty receiver also lacks the imported records that have index 0.
      if (header != null && location.since() > 0 && header.index() <= location.since()) {
        int checksum = ValueHeader.checksum(value);
        for (int shift = 24; shift >= 0; shift -= 8) {
          kept.octet(checksum >>> shift);
        }
        keptKeys.update(key.asByteBuffer());
      } else {
        written.add(entry);
        writtenBytes += entry.bytes();
      }
      return writtenBytes >= PAGE_BYTES || bytes >= READ_BYTES;
    }

    DifferencePage upTo(@Nullable Bytes end) {
      return new DifferencePage(end, written, kept.finish(), (int) keptKeys.getValue(), bytes);
    }
  }

  /** Closes the snapshots that have not been read for {@code keepNanos}. */
  void tick(long keepNanos) {
    long now = platform.clock().nanos();
    closeMatching(state -> now - state.usedAtNanos >= keepNanos);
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
        .removeIf(
            state -> {
              boolean matches = which.test(state);
              if (matches) {
                state.snapshot.close();
              }
              return matches;
            });
  }
}
