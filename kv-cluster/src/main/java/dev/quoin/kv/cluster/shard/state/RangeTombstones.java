package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.core.entry.ValueHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * The range tombstones of a {@link LastWriteWinsStore}. Each turns the cells that it covers into
 * ordinary tombstones: arriving cells as they are merged, and stored ones in steps. Reads therefore
 * never consult them. Only {@link #count} and {@link #hasUnswept} are thread-safe.
 */
final class RangeTombstones {
  /** A range whose stored cells from a key on are still to be deleted. */
  private static final class Unswept {
    final RangeTombstone tombstone;
    Bytes from;

    Unswept(RangeTombstone tombstone, Bytes from) {
      this.tombstone = tombstone;
      this.from = from;
    }
  }

  private final ContentPages pages;

  /** By the keys of their cells, and thus by time. */
  private final NavigableMap<Bytes, RangeTombstone> active = new TreeMap<>();

  private final Deque<Unswept> unswept = new ConcurrentLinkedDeque<>();
  private volatile int count;

  RangeTombstones(ContentPages pages) {
    this.pages = pages;
    pages.scanAll(
        new Position(RangeTombstone.KEYSPACE, Bytes.EMPTY),
        cell -> {
          merged(cell);
          return true;
        });
  }

  int count() {
    return count;
  }

  /**
   * Follows a cell of {@link RangeTombstone#KEYSPACE} that the store now holds, or its tombstone.
   */
  void merged(Cell cell) {
    RangeTombstone added = RangeTombstone.of(cell);
    if (added == null) {
      active.remove(cell.key());
    } else if (!active.containsKey(cell.key())) {
      active.put(Bytes.copyOf(cell.key().asByteBuffer()), added);
      unswept.add(
          new Unswept(added, Objects.requireNonNullElse(added.range().from(), Bytes.EMPTY)));
    }
    count = active.size();
  }

  /** Returns the latest range tombstone that covers a cell, or null. */
  @Nullable RangeTombstone covering(Cell cell) {
    if (active.isEmpty()) {
      return null;
    }
    ValueHeader header = ValueHeader.trusted(cell.stored());
    Bytes time = Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(header.index()).flip());
    for (RangeTombstone later : active.tailMap(time, true).descendingMap().values()) {
      if (later.covers(cell, header)) {
        return later;
      }
    }
    return null;
  }

  boolean hasUnswept() {
    return !unswept.isEmpty();
  }

  /** Examines some stored cells of the first unswept range, and returns their tombstones. */
  List<Cell> nextRemovals(SweepStep step) {
    Unswept first = unswept.element();
    RangeTombstone tombstone = first.tombstone;
    List<Cell> removals = new ArrayList<>();
    step.scan(
        pages,
        new Position(tombstone.keyspace(), first.from),
        cell -> cell.keyspace() == tombstone.keyspace() && tombstone.range().contains(cell.key()),
        (cell, header) -> {
          if (tombstone.covers(cell, header)) {
            removals.add(tombstone.removal(cell));
          }
        });
    return removals;
  }

  /** Records that the result of {@link #nextRemovals} is stored. */
  void swept(SweepStep step) {
    Position next = step.next();
    if (next == null) {
      unswept.remove();
    } else {
      unswept.element().from = next.key();
    }
  }

  /** Returns tombstones for the cells of up to {@code limit} ranges from before a hybrid time. */
  List<Cell> retirements(long before, LateDeletions late, int limit) {
    return active.entrySet().stream()
        .takeWhile(each -> each.getValue().stamp().index() < before)
        .filter(each -> !late.holds(each.getValue().stamp().index()))
        .limit(limit)
        .map(each -> {
          long time = each.getValue().stamp().index() + 1;
          ValueHeader stamp = new ValueHeader(time, 0, time, ValueHeader.NEVER);
          return Cell.removal(RangeTombstone.KEYSPACE, each.getKey(), stamp);
        })
        .toList();
  }
}
