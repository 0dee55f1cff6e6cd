package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A physical log in memory that can lose unsynced records. Positions count records from 1. */
public final class MemoryDisk implements PhysicalLog {
  private final List<Bytes> records = new ArrayList<>();
  private int synced;

  /** The number of records that the running sync covers at most. */
  private int syncLimit = Integer.MAX_VALUE;

  /** Returns a task that runs {@code sync} later, but covers only the records written by now. */
  Runnable beginSync(Runnable sync) {
    int written = records.size();
    return () -> {
      syncLimit = written;
      sync.run();
      syncLimit = Integer.MAX_VALUE;
    };
  }

  /** Keeps the synced records and a random number of those that follow. */
  void losePower(RandomGenerator random) {
    keep(random.nextInt(synced, records.size() + 1));
  }

  /** Returns the disk as it would be after a power loss that spares {@code count} records. */
  MemoryDisk prefix(int count) {
    MemoryDisk copy = new MemoryDisk();
    copy.records.addAll(records);
    copy.keep(count);
    return copy;
  }

  public synchronized int size() {
    return records.size();
  }

  private void keep(int count) {
    records.subList(count, records.size()).clear();
    synced = count;
  }

  @Override
  public synchronized long append(ByteBuffer record) {
    records.add(Bytes.copyOf(record));
    return records.size();
  }

  @Override
  public synchronized void sync() {
    synced = Math.max(synced, Math.min(syncLimit, records.size()));
  }

  @Override
  public synchronized Bytes read(long position) {
    return records.get((int) position - 1);
  }

  @Override
  public LogCursor cursor(long from) {
    return new LogCursor() {
      private long position = Math.max(0, from - 1);

      @Override
      public boolean next() {
        return ++position < endPosition();
      }

      @Override
      public long position() {
        return position;
      }

      @Override
      public Bytes record() {
        return read(position);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public long firstPosition() {
    return 1;
  }

  @Override
  public long endPosition() {
    return records.size() + 1L;
  }

  @Override
  public long syncedPosition() {
    return synced + 1L;
  }

  @Override
  public void dropBefore(long position) {
    throw new UnsupportedOperationException("the simulation does not compact the physical log");
  }

  @Override
  public int maxRecordBytes() {
    return Integer.MAX_VALUE;
  }

  @Override
  public long diskBytes() {
    return records.stream().mapToLong(Bytes::length).sum();
  }

  @Override
  public void close() {}
}
