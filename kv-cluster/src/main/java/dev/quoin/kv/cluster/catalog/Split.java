package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The doubling of a pool's shard count. Every shard, a parent, is replaced by two new groups, its
 * children. Immutable.
 *
 * @param parents the pool's groups before the split, in shard order
 * @param firstChild the number of the first child, which identifies the split. The others follow in
 *     shard order
 * @param baseIndex the index at which the children's logs start. It exceeds every index of the
 *     parents, so that versions and history positions keep growing
 * @param bytes the estimated size of the parents
 * @param attempt the epoch in which the current attempt began
 * @param cutover the epoch in which the children replaced the parents, or 0
 * @param boundaries from the cutover on, the last log index that matters in each parent, and the
 *     one after which each child's own changes begin
 */
public record Split(
    String pool,
    List<Long> parents,
    long firstChild,
    long baseIndex,
    long bytes,
    Stage stage,
    long attempt,
    long cutover,
    Map<Long, Long> boundaries) {
  /** The stage of a split. The ordinals are persisted and must not change. */
  public enum Stage {
    /** The parents serve, and their data is being copied to the children. */
    COPYING,
    /** The children are gone, and the parents are being told so. The split is then forgotten. */
    CANCELLING,
    /** The children serve, and the parents are passing on the outcomes of their transactions. */
    RETIRING,
    /** The parents are kept only for their change history. */
    RETAINED,
    /** The parents are gone. */
    DONE;

    @SuppressWarnings("EnumOrdinal") // The order of the stages is stable.
    BinaryWriter write(BinaryWriter out) {
      return out.number(ordinal());
    }

    static Stage read(BinaryReader in) {
      return values()[in.number("stage", 0, values().length - 1)];
    }
  }

  public Split {
    parents = List.copyOf(parents);
    boundaries = Collections.unmodifiableSortedMap(new TreeMap<>(boundaries));
  }

  public List<Long> children() {
    return LongStream.range(firstChild, firstChild + 2L * parents.size()).boxed().toList();
  }

  public boolean isChild(long group) {
    return group >= firstChild && group < firstChild + 2L * parents.size();
  }

  public long parentOf(long child) {
    return parents.get((int) ((child - firstChild) / 2));
  }

  /** Returns the history position of a parent's or child's boundary. */
  long boundary(long group) {
    return StoredChange.endOf(boundaries.getOrDefault(group, 0L));
  }

  Split in(Stage next, long nextAttempt) {
    return new Split(
        pool, parents, firstChild, baseIndex, bytes, next, nextAttempt, cutover, boundaries);
  }

  void write(BinaryWriter out) {
    out.text(pool).list(parents, out::number).number(firstChild).number(baseIndex).number(bytes);
    CatalogFields.numbers(boundaries, stage.write(out).number(attempt).number(cutover));
  }

  static Split read(BinaryReader in) {
    return new Split(
        CatalogFields.text(in, "pool"),
        in.list("parents", BinaryReader::number),
        in.number(),
        in.number(),
        in.number(),
        Stage.read(in),
        in.number(),
        in.number(),
        CatalogFields.numbers(in, "boundaries"));
  }
}
