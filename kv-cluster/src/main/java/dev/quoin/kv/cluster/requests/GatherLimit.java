package dev.quoin.kv.cluster.requests;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the reads that gather results from several shards of one keyspace, so that they seldom
 * exhaust the node's working memory and fail. Every shard returns at least one entry, so with large
 * values such a read holds far more than its response. Its size is unknown beforehand, and is
 * estimated from recent reads. Thread-safe.
 *
 * <p>All keyspaces of a node share the limit, but each may always run one read. An unavailable
 * keyspace thus cannot block the others, and each queue advances by its own completions.
 */
final class GatherLimit {
  private final LongSupplier limitBytes;
  private final AtomicLong reservedBytes;

  @GuardedBy("this")
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private final SerialTask starts = new SerialTask(this::startWaiting);

  @GuardedBy("this")
  private long expectedBytes;

  @GuardedBy("this")
  private int running;

  /**
   * Creates the limit of one keyspace.
   *
   * @param reservedBytes the estimated size of the running reads of all keyspaces
   * @param firstBytes the size that is assumed for a read until there are results
   */
  GatherLimit(LongSupplier limitBytes, AtomicLong reservedBytes, long firstBytes) {
    this.limitBytes = limitBytes;
    this.reservedBytes = reservedBytes;
    this.expectedBytes = firstBytes;
  }

  /** Starts a read now, or when earlier ones have completed. */
  CompletableFuture<List<Answer>> run(Supplier<CompletableFuture<List<Answer>>> read) {
    CompletableFuture<List<Answer>> result = new CompletableFuture<>();
    synchronized (this) {
      waiting.add(() -> start(read, result));
    }
    starts.run();
    return result;
  }

  private void startWaiting() {
    for (Runnable next = admit(); next != null; next = admit()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable admit() {
    if (waiting.isEmpty()
        || (running > 0 && reservedBytes.get() + expectedBytes > limitBytes.getAsLong())) {
      return null;
    }
    running++;
    reservedBytes.addAndGet(expectedBytes);
    return waiting.remove();
  }

  private void start(
      Supplier<CompletableFuture<List<Answer>>> read, CompletableFuture<List<Answer>> result) {
    var _ =
        CompletableFuture.completedFuture(read)
            .thenCompose(Supplier::get)
            .whenComplete((answers, failure) -> {
              long bytes = answers == null ? 0 : bytes(answers);
              synchronized (this) {
                reservedBytes.addAndGet(-running * expectedBytes);
                // The estimate rises at once, and falls within a few dozen reads.
                if (failure == null) {
                  expectedBytes = Math.max(bytes, expectedBytes - expectedBytes / 8);
                }
                running--;
                reservedBytes.addAndGet(running * expectedBytes);
              }
              if (failure == null) {
                result.complete(answers);
              } else {
                result.completeExceptionally(failure);
              }
              starts.run();
            });
  }

  private static long bytes(List<Answer> answers) {
    long bytes = 0;
    for (Answer answer : answers) {
      bytes += ReadMeter.bytes(ReadMeter.entries(answer.response()));
    }
    return bytes;
  }
}
