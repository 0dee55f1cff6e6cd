package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.state.Cell;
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

/** Writes that a replica has taken in and that reads do not see yet. Thread-safe. */
final class PendingWrites {
  /** What may wait, beside a single write. */
  static final long MAX_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 64);

  /** One of them. */
  record Write(long number, List<Cell> cells, long bytes, CompletableFuture<Long> done) {}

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

  /** Takes one in; returns null if too many wait already. */
  @Nullable Write add(List<Cell> cells, long size) {
    long now = bytes.addAndGet(size);
    if (now > MAX_BYTES && now > size) {
      bytes.addAndGet(-size);
      return null;
    }
    Write write = new Write(numbers.getAndIncrement(), cells, size, new CompletableFuture<>());
    all.put(write.number(), write);
    unlogged.add(write);
    return write;
  }

  /** Returns what is to be logged next, in the order in which it came. */
  List<Write> next(long mostBytes) {
    List<Write> writes = new ArrayList<>();
    long size = 0;
    while (size < mostBytes) {
      Write next = unlogged.poll();
      if (next == null) {
        break;
      }
      writes.add(next);
      size += next.bytes();
    }
    return writes;
  }

  boolean hasNext() {
    return !unlogged.isEmpty();
  }

  /** Says that reads see a write. */
  void seen(Write write, long winner) {
    all.remove(write.number());
    bytes.addAndGet(-write.bytes());
    write.done().complete(winner);
  }

  /** Has all of them fail, in the order in which they came. */
  void fail(KvException why) {
    all.values().stream()
        .sorted(Comparator.comparingLong(Write::number))
        .forEach(write -> write.done().completeExceptionally(why));
  }
}
