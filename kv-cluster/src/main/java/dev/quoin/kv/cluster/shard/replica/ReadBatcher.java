package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Batches linearizable reads into quorum rounds, one round at a time. A round is only valid for
 * reads that arrived before it started, so later reads wait for the next round.
 *
 * <p>Thread-safe. Every failure is NOT_APPLIED.
 */
final class ReadBatcher {
  private record Read(long deadlineNanos, CompletableFuture<Long> ready) {
    void fail(KvException why) {
      ready.completeExceptionally(ReplicaErrors.notApplied(why));
    }
  }

  private final ReadIndex source;
  private final AppliedWaiters waiters;
  private final Clock clock;
  private final int limit;
  private final ReplicaListener listener;
  private final Runnable turns;

  @GuardedBy("this")
  private List<Read> next = new ArrayList<>();

  @GuardedBy("this")
  private List<Read> inFlight = List.of();

  @GuardedBy("this")
  private boolean round;

  @GuardedBy("this")
  private @Nullable KvException stopped;

  /** Creates a batcher that lets at most {@code limit} reads wait for a round. */
  ReadBatcher(
      ReadIndex source, AppliedWaiters waiters, Clock clock, int limit, ReplicaListener listener) {
    this.source = source;
    this.waiters = waiters;
    this.clock = clock;
    this.limit = limit;
    this.listener = listener;
    this.turns = new SerialTask(this::turn)::run;
  }

  /** Completes once this replica has applied all that any earlier read or write observed. */
  CompletableFuture<Long> ready(long deadlineNanos) {
    Read read = new Read(deadlineNanos, new CompletableFuture<>());
    KvException refusal;
    synchronized (this) {
      refusal = stopped;
      if (refusal == null && next.size() >= limit) {
        refusal =
            KvException.notApplied(
                ErrorCode.OVERLOADED,
                "too many reads are waiting for a quorum round (limit: " + limit + ")");
      }
      if (refusal == null) {
        next.add(read);
      }
    }
    if (refusal == null) {
      Burst.atEnd(turns);
    } else {
      read.fail(refusal);
    }
    return read.ready();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the callback does not throw
  private void turn() {
    List<Read> reads;
    synchronized (this) {
      if (round || next.isEmpty()) {
        return;
      }
      reads = next;
      next = new ArrayList<>();
      inFlight = reads;
      round = true;
    }
    long began = clock.nanos();
    source
        .acquire()
        .whenComplete((index, failure) -> {
          synchronized (this) {
            round = false;
            inFlight = List.of();
          }
          listener.readRound(reads.size(), clock.nanos() - began);
          Burst.atEnd(turns);
          serve(reads, index, failure);
        });
  }

  private void serve(List<Read> reads, @Nullable Long index, @Nullable Throwable failure) {
    for (Read read : reads) {
      if (index != null) {
        waiters.await(index, read.deadlineNanos(), read.ready());
      } else {
        read.fail(known(failure));
      }
    }
  }

  private static KvException known(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Futures.unwrap(failure);
    return cause instanceof KvException known
        ? known
        : new KvException(
            ErrorCode.UNAVAILABLE,
            Outcome.NOT_APPLIED,
            "could not confirm the leader for a linearizable read: " + cause,
            cause);
  }

  /** Fails the reads whose deadline has passed, including those in the current round. */
  void expire(long nowNanos) {
    List<Read> late = new ArrayList<>();
    synchronized (this) {
      next.removeIf(read -> read.deadlineNanos() - nowNanos <= 0 && late.add(read));
      inFlight.stream().filter(read -> read.deadlineNanos() - nowNanos <= 0).forEach(late::add);
    }
    if (!late.isEmpty()) {
      KvException why =
          KvException.notApplied(
              ErrorCode.DEADLINE_EXCEEDED,
              "the deadline passed before a majority confirmed the leader");
      late.forEach(read -> read.fail(why));
    }
  }

  /** Returns whether a round is in flight. */
  synchronized boolean isBusy() {
    return round;
  }

  /** Fails all current and future reads. */
  void stop(KvException why) {
    synchronized (this) {
      stopped = why;
    }
    failAll(why);
  }

  /** Fails the current reads. */
  void failAll(KvException why) {
    List<Read> all;
    synchronized (this) {
      all = new ArrayList<>(next);
      all.addAll(inFlight);
      next.clear();
    }
    all.forEach(read -> read.fail(why));
  }
}
