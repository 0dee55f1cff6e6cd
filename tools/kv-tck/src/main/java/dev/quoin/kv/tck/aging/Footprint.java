package dev.quoin.kv.tck.aging;

import java.util.Arrays;
import java.util.List;

/**
 * The resources that a store and its process use. Anything that cannot be measured on this system
 * is {@link #UNKNOWN}.
 *
 * @param diskBytes the space allocated to the store's directory
 * @param heapBytes the heap in use after a full collection
 * @param directBytes the capacity of all direct buffers
 * @param mappings the number of mappings of the store's files, including deleted ones
 * @param threads the number of threads, including native ones
 * @param descriptors the number of open file descriptors
 */
public record Footprint(
    long diskBytes,
    long heapBytes,
    long directBytes,
    long mappings,
    long threads,
    long descriptors) {
  /** Stands for a value that could not be measured. */
  public static final long UNKNOWN = -1;

  /** The names of the {@link #values}. */
  static final List<String> NAMES =
      List.of("disk bytes", "heap bytes", "direct bytes", "mappings", "threads", "descriptors");

  static Footprint of(long[] values) {
    return new Footprint(values[0], values[1], values[2], values[3], values[4], values[5]);
  }

  long[] values() {
    return new long[] {diskBytes, heapBytes, directBytes, mappings, threads, descriptors};
  }

  /** Returns the larger value of each resource. */
  public Footprint max(Footprint other) {
    long[] larger = values();
    Arrays.setAll(larger, i -> Math.max(larger[i], other.values()[i]));
    return of(larger);
  }
}
