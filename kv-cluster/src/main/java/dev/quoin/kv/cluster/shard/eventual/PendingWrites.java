package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The writes that a replica has accepted but not yet made visible to reads. Thread-safe. */
final class PendingWrites {
  /** The maximum total size of the pending writes. A single write may be larger. */
  private final long maxBytes;

  private final WorkingMemory memory;

  /** {@code memory} is shared with the other replicas of the node. */
  PendingWrites(HeapShare heap, WorkingMemory memory) {
    this.memory = memory;
    this.maxBytes = Share.REPLICA_EVENTUAL_WRITES.of(heap);
  }

  record Write(
      long number,
      List<Cell> cells,
      long bytes,
      WorkingMemory.Reservation memory,
      CompletableFuture<Long> done) {}

  private final Queue<Write> unlogged = new ConcurrentLinkedQueue<>();
  private final Map<Long, Write> all = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  static long bytes(Collection<Cell> cells) {
    long bytes = 0;
    for (Cell cell : cells) {
      bytes += cell.key().length() + cell.stored().length();
    }
    return bytes;
  }

  long bytes() {
    return bytes.get();
  }

  /**
   * Queues a write, or returns null if that would exceed {@link #maxBytes} or the shared memory.
   */
  @Nullable Write add(List<Cell> cells, long size) {
    long now = bytes.addAndGet(size);
    WorkingMemory.Reservation held = memory.reserve();
    if ((now > maxBytes && now > size) || !held.tryGrowTo(size)) {
      bytes.addAndGet(-size);
      return null;
    }
    Write write =
        new Write(numbers.getAndIncrement(), cells, size, held, new CompletableFuture<>());
    all.put(write.number(), write);
    unlogged.add(write);
    return write;
  }

  /** Removes and returns the next batch to log, in arrival order. Only one thread may call it. */
  List<Write> next(long maxBytes) {
    List<Write> writes = new ArrayList<>();
    long size = 0;
    for (Write next = unlogged.peek();
        next != null && (writes.isEmpty() || size + next.bytes() <= maxBytes);
        next = unlogged.peek()) {
      writes.add(unlogged.remove());
      size += next.bytes();
    }
    return writes;
  }

  boolean hasNext() {
    return !unlogged.isEmpty();
  }

  /** Completes a write that is now visible to reads. */
  void markVisible(Write write, long winner) {
    all.remove(write.number());
    bytes.addAndGet(-write.bytes());
    write.memory().close();
    write.done().complete(winner);
  }

  /** Fails all pending writes, in arrival order. They still count in {@link #bytes}. */
  void fail(KvException why) {
    all.values().stream()
        .sorted(Comparator.comparingLong(Write::number))
        .forEach(write -> {
          write.memory().close();
          write.done().completeExceptionally(why);
        });
  }
}
