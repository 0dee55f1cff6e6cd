package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One scan of an eventual replica's cells that is short enough to run between two merges. */
final class SweepStep {
  static final int MAX_CELLS = 1_000;
  private static final int MAX_BYTES = 4 << 20;

  private int cells;
  private long bytes;
  private @Nullable Position next;

  /** Visits the intact cells from a position on, while {@code isInside} accepts them. */
  void scan(
      ContentPages pages,
      Position from,
      Predicate<Cell> isInside,
      BiConsumer<Cell, ValueHeader> visitor) {
    pages.scanAll(
        from,
        stored -> {
          if (!isInside.test(stored)) {
            return false;
          }
          // The visitor may keep the key, which can be a view of a much larger array.
          Bytes key = Bytes.copyOf(stored.key().asByteBuffer());
          if (cells++ == MAX_CELLS || bytes >= MAX_BYTES) {
            next = new Position(stored.keyspace(), key);
            return false;
          }
          bytes += key.length() + stored.stored().length();
          ValueHeader header = stored.intactHeader();
          if (header != null) {
            visitor.accept(new Cell(stored.keyspace(), key, stored.stored()), header);
          }
          return true;
        });
  }

  /** Returns where the next step begins, or null if this one has reached the end. */
  @Nullable Position next() {
    return next;
  }
}
