package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The part of a loaded {@link IndexFile} that is not in the hash indexes and the segments. */
public final class SavedIndex {
  /**
   * The position of the log and the state of the store that the file describes.
   *
   * @param generation the manifest's generation, negated unless the engine was closing
   * @param activeId the segment in which the log ended at {@code end}, or 0 if the file is from a
   *     release that does not record it
   */
  record Position(long generation, long seed, long lastSequence, long activeId, int end) {}

  private final Position position;
  private final Coverage coverage;
  private final Map<MmapTable, List<Leaf>> leaves;

  /** The hash entries of tables that have been dropped since. */
  private final List<long[]> dropped;

  SavedIndex(
      Position position,
      List<Segment> surviving,
      Map<MmapTable, List<Leaf>> leaves,
      List<long[]> dropped) {
    this.position = position;
    this.coverage = new Coverage(surviving, position.activeId(), position.end());
    this.leaves = leaves;
    this.dropped = dropped;
  }

  public long lastSequence() {
    return position.lastSequence();
  }

  public int end() {
    return position.end();
  }

  Coverage coverage() {
    return coverage;
  }

  Map<MmapTable, List<Leaf>> leaves() {
    return leaves;
  }

  /** Returns whether a clean close wrote the file, and the store has not been opened since. */
  public boolean isCurrent(Manifest manifest) {
    return position.generation() == manifest.generation();
  }

  /**
   * Returns whether replaying the records that the file does not cover yields the store's state. A
   * compaction output that began before the save could hold records that covered tombstones hide.
   */
  public boolean canResume(Manifest manifest, SegmentSet segments) {
    return position.activeId() != 0
        && position.seed() == manifest.seed()
        && segments.all().stream()
            .filter(segment -> segment.header.ordered() && coverage.endIn(segment) == 0)
            .allMatch(output -> output.header.birthSequence() >= lastSequence());
  }

  /** Returns whether the recovered log reaches the position of the file. */
  boolean isWithin(Recovery recovery) {
    Segment active = recovery.active();
    return (active == null || coverage.endIn(active) <= recovery.end())
        && recovery.discarded().stream().allMatch(segment -> coverage.endIn(segment) == 0);
  }

  /** Counts the records of the dropped tables as garbage. */
  void forgetDroppedTables(SegmentSet segments) {
    long[] addresses =
        dropped.stream().flatMapToLong(Arrays::stream).map(e -> e & Address.MASK).toArray();
    dropped.clear();
    Arrays.sort(addresses); // to read the segments sequentially
    Keys keys = new Keys(segments.array());
    for (long address : addresses) {
      Segment segment = keys.segment(address);
      segment.addLive(-RecordFormat.size(segment.checkedShapeAt(Address.offset(address))));
    }
  }

  /** Builds the trees from the leaves' entries for covered records. Call it only once. */
  public View takeView(SegmentSet segments) {
    View view = new View(0, Map.of(), segments.array());
    for (Map.Entry<MmapTable, List<Leaf>> table : leaves.entrySet()) {
      List<Leaf> kept = table.getValue();
      kept.replaceAll(leaf -> leaf.retaining(coverage));
      kept.removeIf(leaf -> leaf.size() == 0);
      view = view.withRoot(table.getKey().id, TreeMerge.build(kept, view.keys()));
    }
    leaves.clear();
    MapFaults.surface();
    return view;
  }
}
