package dev.quoin.kv.storage.rocks;

import java.util.HashSet;
import java.util.Set;
import org.rocksdb.ColumnFamilyOptions;

/**
 * Decides which tables of an engine have a Bloom filter in their memtables, which spares a lookup
 * of an absent key the search of the skip list. A filter takes its memory from the memtable budget
 * even if the table has one entry, so only the first tables that share {@link RocksResources} get
 * one. Thread-safe.
 */
final class MemtableFilters implements AutoCloseable {
  /** About 12 bits per key in a memtable that is full of 100-byte values. */
  private static final double SIZE_RATIO = 0.01;

  private final RocksResources resources;
  private final long filterBytes;
  private final ColumnFamilyOptions plain;
  private final ColumnFamilyOptions filtered;
  private final Set<String> families = new HashSet<>();

  /** Derives the options with a filter from {@code plain}. */
  MemtableFilters(
      RocksOptions options,
      RocksResources resources,
      ColumnFamilyOptions plain,
      NativeObjects natives) {
    this.resources = resources;
    long bufferBytes = Math.max(options.tableBufferBytes(), plain.writeBufferSize());
    this.filterBytes = options.bloomBitsPerKey() > 0 ? (long) (bufferBytes * SIZE_RATIO) : 0;
    this.plain = plain;
    this.filtered =
        natives
            .own(new ColumnFamilyOptions(plain))
            .setMemtablePrefixBloomSizeRatio(SIZE_RATIO)
            .setMemtableWholeKeyFiltering(true);
  }

  /** Returns the options for a column family, with a filter if there is memory for one. */
  synchronized ColumnFamilyOptions optionsFor(String family) {
    if (filterBytes > 0 && !families.contains(family) && resources.reserveFilter(filterBytes)) {
      families.add(family);
    }
    return families.contains(family) ? filtered : plain;
  }

  /** Frees the filter of a column family that no longer exists. */
  synchronized void release(String family) {
    if (families.remove(family)) {
      resources.releaseFilter(filterBytes);
    }
  }

  /** Applies a shape to the column families that are created from now on. */
  void reshape(TreeShape shape) {
    shape.applyTo(plain);
    shape.applyTo(filtered);
  }

  @Override
  public synchronized void close() {
    Set.copyOf(families).forEach(this::release);
  }
}
