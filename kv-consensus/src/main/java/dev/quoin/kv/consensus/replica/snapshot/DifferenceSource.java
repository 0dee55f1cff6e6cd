package dev.quoin.kv.consensus.replica.snapshot;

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
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The states that a replica holds still for others to compare theirs with: snapshots of its engine,
 * one for each who asks, let go when nobody has read them for a while. Thread-safe; blocks on the
 * disk.
 */
final class DifferenceSource {
  /** What a page says at most, unless it is one entry. */
  private static final int PAGE_BYTES = 512 << 10;

  /** How much of the state a page is made of at most, so that a turn is short. */
  private static final int READ_BYTES = 4 << 20;

  /** How many states are held at once; the one that was not read for longest gives way. */
  private static final int MAX_HELD = 4;

  private static final class Held {
    final StorageEngine engine;
    final Snapshot snapshot;
    volatile long usedAtNanos;

    Held(StorageEngine engine, long nowNanos) {
      this.engine = engine;
      this.snapshot = engine.snapshot();
      this.usedAtNanos = nowNanos;
    }
  }

  private final SnapshotSource.Origin origin;
  private final Platform platform;
  private final Map<Long, Held> held = new HashMap<>();
  private boolean closed;

  DifferenceSource(SnapshotSource.Origin origin, Platform platform) {
    this.origin = origin;
    this.platform = platform;
  }

  synchronized Difference open() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the replica is closed");
    }
    if (held.size() >= MAX_HELD) {
      Held oldest = Collections.min(held.values(), Comparator.comparing(all -> all.usedAtNanos));
      letGo(oldest::equals);
    }
    // Asked for before, so that it is not ahead of what the snapshot has.
    long index = origin.applied();
    Held fresh = new Held(origin.engine(), platform.clock().nanos());
    long id = platform.random().nextLong() >>> 1;
    held.put(id, fresh);
    // Asked for behind, so that no table of the snapshot is missing.
    List<String> tables = List.copyOf(fresh.engine.tableNames());
    return new Difference(id, index, fresh.engine.statistics().liveBytes(), tables);
  }

  private synchronized Held find(long id) {
    Held found = held.get(id);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "state " + id + " is not held any more: ask for another");
    }
    found.usedAtNanos = platform.clock().nanos();
    return found;
  }

  DifferencePage page(DifferencePage.Place place) {
    Held state = find(place.id());
    Bytes after = place.after();
    KeyRange rest = after == null ? KeyRange.all() : KeyRange.atLeast(KeyRange.after(after));
    Page page = new Page(place);
    try (Cursor cursor =
        state.snapshot.scan(state.engine.table(place.table()), ScanRange.forward(rest))) {
      while (cursor.next()) {
        if (page.add(cursor.key(), cursor.value())) {
          return page.upTo(cursor.key());
        }
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      // The table was made later than the snapshot, so that it has nothing in it.
    }
    return page.upTo(null);
  }

  /** A page that is being made. */
  private static final class Page {
    private final DifferencePage.Place place;
    private final boolean versioned;
    private final List<Stored> written = new ArrayList<>();
    private final BinaryWriter kept = new BinaryWriter();
    private final CRC32C keptKeys = new CRC32C();
    private long writtenBytes;
    private long bytes;

    Page(DifferencePage.Place place) {
      this.place = place;
      this.versioned = StoreLayout.isKeyspace(place.table());
    }

    /** Adds an entry; returns whether that is enough for a page. */
    boolean add(Bytes key, Bytes value) {
      Stored entry = new Stored(key, value);
      bytes += entry.bytes();
      if (versioned && ValueHeader.decode(place.table(), key, value).index() <= place.since()) {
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

  /** Lets go of the states that nobody has read for a while. */
  void tick(long keepNanos) {
    long now = platform.clock().nanos();
    letGo(state -> now - state.usedAtNanos >= keepNanos);
  }

  synchronized void close() {
    closed = true;
    letGo(state -> true);
  }

  private synchronized void letGo(Predicate<Held> which) {
    held.values()
        .removeIf(
            state -> {
              boolean goes = which.test(state);
              if (goes) {
                state.snapshot.close();
              }
              return goes;
            });
  }
}
