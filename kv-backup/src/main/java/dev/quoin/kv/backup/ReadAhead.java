package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Reads several files at once, and delivers them in order. An object store answers each read
 * slowly.
 */
final class ReadAhead {
  private static final int MAX_READS = 16;
  private static final int MAX_BYTES = (int) Share.RESTORE_READ_AHEAD.ofHeap();

  /** The assumed size of a segment's manifest. */
  private static final int MANIFEST_BYTES = 64 << 10;

  /**
   * How many segments to handle in one step: first all their manifests, and then all their parts.
   */
  static final int SEGMENTS_PER_STEP = 256;

  private ReadAhead() {}

  static void segments(
      Repository repository,
      List<ManifestName> names,
      BiConsumer<ManifestName, Supplier<Manifest>> consumer) {
    forEach(repository, names, name -> MANIFEST_BYTES, repository::segment, consumer);
  }

  /**
   * Calls {@code consumer} on this thread for each file. The supplier throws if the read has
   * failed.
   */
  static <F, T> void forEach(
      Repository repository,
      List<F> files,
      ToLongFunction<F> bytes,
      Function<F, T> read,
      BiConsumer<F, Supplier<T>> consumer) {
    Scheduler scheduler = repository.platform.scheduler();
    Deque<Read<T>> started = new ArrayDeque<>();
    long startedBytes = 0;
    int next = 0;
    try {
      for (int i = 0; i < files.size(); i++) {
        // The window opens gradually, so that a few files need no threads.
        int end = Math.min(files.size(), i + Math.min(MAX_READS, 1 + i * i));
        for (;
            next < end
                && (next == i || startedBytes + bytes.applyAsLong(files.get(next)) <= MAX_BYTES);
            next++) {
          F file = files.get(next);
          Read<T> task = new Read<>(scheduler, () -> read.apply(file));
          started.add(task);
          startedBytes += bytes.applyAsLong(file);
          if (next > i) {
            task.start();
          }
        }
        consumer.accept(files.get(i), started.remove());
        startedBytes -= bytes.applyAsLong(files.get(i));
      }
    } finally {
      started.forEach(task -> task.isTaken.set(true));
    }
  }

  /**
   * A read that the consumer performs itself unless the scheduler has begun it, so that it never
   * waits for a thread.
   */
  private static final class Read<T> implements Supplier<T> {
    private final Scheduler scheduler;
    private final Supplier<T> read;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final CompletableFuture<T> result = new CompletableFuture<>();

    Read(Scheduler scheduler, Supplier<T> read) {
      this.scheduler = scheduler;
      this.read = read;
    }

    void start() {
      scheduler.execute(() -> {
        if (!isTaken.get()) {
          scheduler.executeBlocking(this::run);
        }
      });
    }

    private void run() {
      if (!isTaken.getAndSet(true)) {
        try {
          result.complete(read.get());
        } catch (RuntimeException | Error e) {
          result.completeExceptionally(e);
        }
      }
    }

    @Override
    public T get() {
      if (!isTaken.getAndSet(true)) {
        return read.get();
      }
      try {
        scheduler.await(result);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw KvException.notApplied(ErrorCode.CANCELLED, "interrupted", e);
      }
      return Futures.join(result);
    }
  }
}
