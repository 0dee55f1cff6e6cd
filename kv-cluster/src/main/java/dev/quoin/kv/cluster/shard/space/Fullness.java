package dev.quoin.kv.cluster.shard.space;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How full a node is. Immutable.
 *
 * @param memory the heap that the indexes of its replicas need
 * @param disk the files of its replicas and its log. The limit shrinks as other programs take space
 */
public record Fullness(Use memory, Use disk) {
  /** The length of {@link #numbers}. */
  public static final int NUMBERS = 6;

  /**
   * The use of one resource.
   *
   * @param limitBytes the use at which the cluster rejects writes that add data
   * @param headroomBytes how far the use can exceed the limit without harm, for writes in flight
   *     and for essential work
   */
  public record Use(long usedBytes, long limitBytes, long headroomBytes) {
    /** The memory of a node whose engines keep their indexes outside the heap. */
    public static final Use UNLIMITED = new Use(0, Long.MAX_VALUE / 2, 0);

    private static final int LOW_PERCENT = 80;
    private static final int MAX_PERCENT = 999;

    /** Returns the use of a memory budget, whose headroom is an eighth. */
    public static Use ofMemory(long usedBytes, long limitBytes) {
      return new Use(usedBytes, limitBytes, limitBytes / 8);
    }

    /** Returns the use as a percentage of the limit, rounded down and at most 999. */
    public int percent() {
      return limitBytes <= 0
          ? MAX_PERCENT
          : (int) Math.min(MAX_PERCENT, 100.0 * usedBytes / limitBytes);
    }

    /** Returns whether operators should act, which is from 80% of the limit. */
    public boolean isLow() {
      return percent() >= LOW_PERCENT;
    }

    /** Returns whether the cluster rejects writes that would add to this use. */
    public boolean isFull() {
      return !allows(Priority.DATA);
    }

    /** Returns whether even the headroom is used up. */
    public boolean isExhausted() {
      return usedBytes - limitBytes > headroomBytes;
    }

    /** Returns whether work of this priority may continue. */
    public boolean allows(Priority priority) {
      return spareBytes(priority) > 0;
    }

    /** Returns how much work of this priority may still add. Negative above its limit. */
    public long spareBytes(Priority priority) {
      return limitBytes + headroomBytes / 4 * priority.quarters - usedBytes;
    }

    /** Returns the use and the limit as text, such as "71 of 76 MiB". */
    public String describe() {
      return "%s of %s MiB".formatted(usedBytes >> 20, Math.max(0, limitBytes) >> 20);
    }
  }

  /** Returns whether both resources let work of this priority continue. */
  public boolean allows(Priority priority) {
    return memory.allows(priority) && disk.allows(priority);
  }

  /** Returns a warning with advice if the node's memory is low, or else null. */
  public @Nullable String memoryWarning(String node) {
    return !memory.isLow()
        ? null
        : "the index memory of node %s %s; delete entries, give the node a larger heap, or add nodes"
            .formatted(node, state(memory, "new keys"));
  }

  /** Returns a warning with advice if the node's disk space is low, or else null. */
  public @Nullable String diskWarning(String node) {
    return !disk.isLow()
        ? null
        : "the disk of node %s %s; delete entries, free disk space, or add nodes"
            .formatted(node, state(disk, "writes that add data"));
  }

  private static String state(Use use, String rejected) {
    return use.isFull()
        ? "is full (%s), so %s are rejected".formatted(use.describe(), rejected)
        : "is %s%% full (%s), and %s will be rejected at 100%%"
            .formatted(use.percent(), use.describe(), rejected);
  }

  /** Returns all fields, for the messages between nodes. */
  public List<Long> numbers() {
    return List.of(
        memory.usedBytes,
        memory.limitBytes,
        memory.headroomBytes,
        disk.usedBytes,
        disk.limitBytes,
        disk.headroomBytes);
  }

  /**
   * Reverses {@link #numbers}. Returns null for the empty list of a node that has not measured yet.
   */
  public static @Nullable Fullness of(List<Long> numbers) {
    return numbers.size() < NUMBERS
        ? null
        : new Fullness(
            new Use(numbers.get(0), numbers.get(1), numbers.get(2)),
            new Use(numbers.get(3), numbers.get(4), numbers.get(5)));
  }
}
