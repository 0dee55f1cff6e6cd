package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.history.PendingChanges;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Polls shards for changes until one of them has changes or all have responded. Thread-safe. */
final class ShardPoll {
  /** The longest wait at one replica, which may move or lose its leader meanwhile. */
  private static final int ROUND_MILLIS = 500;

  private final Function<Query.ReadChanges, CompletableFuture<Part>> shards;
  private final Clock clock;
  private final List<Query.ReadChanges> queries;
  private final long beganNanos;

  /** Rotates the shard whose changes are kept first, so that none starves. */
  private final int turn;

  private final AtomicLong bytes = new AtomicLong();
  private final AtomicReferenceArray<@Nullable Part> parts;
  private final AtomicReferenceArray<@Nullable CompletableFuture<Part>> inFlight;
  private final AtomicInteger unanswered;
  private final CompletableFuture<List<Part>> answer = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean hasChanges;
  private volatile @Nullable Throwable retryableFailure;

  ShardPoll(
      Function<Query.ReadChanges, CompletableFuture<Part>> shards,
      Clock clock,
      List<Query.ReadChanges> queries,
      int turn) {
    this.turn = turn;
    this.shards = shards;
    this.clock = clock;
    this.queries = queries;
    this.beganNanos = clock.nanos();
    this.parts = new AtomicReferenceArray<>(queries.size());
    this.inFlight = new AtomicReferenceArray<>(queries.size());
    this.unanswered = new AtomicInteger(queries.size());
  }

  /** Starts polling. Shards with a retryable failure are omitted, unless all shards fail. */
  CompletableFuture<List<Part>> start() {
    for (int shard = 0; shard < queries.size(); shard++) {
      pollShard(shard, queries.get(shard).from(), queries.get(shard).waitMillis());
    }
    started = true;
    endIfDue();
    return answer;
  }

  private void pollShard(int shard, long from, int waitMillis) {
    CompletableFuture<Part> poll;
    try {
      poll = shards.apply(queries.get(shard).from(from, Math.min(waitMillis, ROUND_MILLIS)));
    } catch (RuntimeException e) {
      poll = CompletableFuture.failedFuture(e);
    }
    inFlight.set(shard, poll);
    var _ =
        poll.whenComplete((part, failure) -> {
          if (failure == null) {
            answered(shard, part);
          } else {
            failed(shard, Futures.unwrap(failure));
          }
        });
  }

  /** Polls an idle shard again, unless another has failed and must be retried soon. */
  private void answered(int shard, Part part) {
    parts.set(shard, part);
    int waitMillis = queries.get(shard).waitMillis();
    int left = waitMillis - (int) ((clock.nanos() - beganNanos) / 1_000_000);
    if (part.changes().isEmpty() && left > 0 && retryableFailure == null && !ended.get()) {
      pollShard(shard, part.position(), left);
      return;
    }
    if (bytes.addAndGet(ResponseBudget.bytes(part)) > ResponseBudget.MAX_CHANGES_BYTES) {
      dropSurplus();
    }
    // A non-waiting poll collects all shards, so that the token advances in each.
    if (waitMillis > 0 && !part.changes().isEmpty()) {
      hasChanges = true;
    }
    unanswered.decrementAndGet();
    endIfDue();
  }

  /** Every shard returns at least one change, however large. The client polls again for these. */
  private synchronized void dropSurplus() {
    long kept = 0;
    for (int i = 0; i < parts.length(); i++) {
      int shard = (turn + i) % parts.length();
      Part part = parts.get(shard);
      long size = part == null ? 0 : ResponseBudget.bytes(part);
      if (size > 0 && kept > 0 && kept + size > ResponseBudget.MAX_CHANGES_BYTES) {
        parts.set(shard, null);
      } else {
        kept += size;
      }
    }
  }

  private void failed(int shard, Throwable cause) {
    boolean isInitial = queries.get(shard).from() == Query.ReadChanges.NOW;
    if (isInitial || !(cause instanceof KvException known && known.code().isRetryable())) {
      if (end()) {
        answer.completeExceptionally(cause);
      }
      return;
    }
    retryableFailure = cause;
    unanswered.decrementAndGet();
    endIfDue();
  }

  private void endIfDue() {
    if (!started || (!hasChanges && unanswered.get() > 0) || !end()) {
      return;
    }
    List<Part> collected = collect();
    Throwable failure = retryableFailure;
    if (collected.isEmpty() && failure != null) {
      answer.completeExceptionally(failure);
    } else {
      answer.complete(collected);
    }
  }

  private synchronized List<Part> collect() {
    List<Part> collected = new ArrayList<>();
    for (int shard = 0; shard < parts.length(); shard++) {
      Part part = parts.get(shard);
      if (part != null) {
        collected.add(part);
      }
    }
    return collected;
  }

  /** Stops all polls, collecting local replicas' positions. Returns false if already stopped. */
  private boolean end() {
    if (ended.getAndSet(true)) {
      return false;
    }
    for (int shard = 0; shard < inFlight.length(); shard++) {
      CompletableFuture<Part> poll = inFlight.get(shard);
      if (poll instanceof PendingChanges local) {
        local.stopWaiting();
      } else if (poll != null) {
        poll.cancel(true);
      }
    }
    return true;
  }
}
