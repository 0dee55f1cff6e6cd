package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;

/** A table, with the ID that its records carry and its hash index. */
public final class MmapTable implements Table {
  final Object engine;
  public final int id;
  public final HashIndex index;
  private final String name;
  private volatile boolean dropped;
  private volatile boolean essential;

  /** The sequence number of the latest write that deletes a key. Set before the key disappears. */
  public volatile long lastDeletion;

  public MmapTable(Object engine, int id, String name, SegmentSet segments, long seed) {
    this.engine = engine;
    this.id = id;
    this.name = name;
    this.index = new HashIndex(segments, id, seed);
  }

  @Override
  public String name() {
    return name;
  }

  void drop() {
    dropped = true;
  }

  public boolean isDropped() {
    return dropped;
  }

  /** Allows writes to this table to use the disk space that is reserved for deletes. */
  public void markEssential() {
    essential = true;
  }

  public boolean isEssential() {
    return essential;
  }

  public void checkNotDropped() {
    if (dropped) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "table " + name + " was dropped");
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
