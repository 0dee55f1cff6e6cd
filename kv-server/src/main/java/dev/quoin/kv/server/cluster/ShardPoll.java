package dev.quoin.kv.server.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.history.PendingChanges;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks shards for their changes, until one has some or all have answered. Thread-safe. */
final class ShardPoll {
  /** How long one replica is waited for: it may move or lose its leader meanwhile. */
  private static final int ROUND_MILLIS = 500;

  private final Function<Query.ReadChanges, CompletableFuture<Part>> shards;
  private final Clock clock;
  private final List<Query.ReadChanges> queries;
  private final long beganNanos;
  private final AtomicReferenceArray<@Nullable Part> parts;
  private final AtomicReferenceArray<@Nullable CompletableFuture<Part>> inFlight;
  private final AtomicInteger unanswered;
  private final CompletableFuture<List<Part>> answer = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean hasNews;
  private volatile @Nullable Throwable setback;

  ShardPoll(
      Function<Query.ReadChanges, CompletableFuture<Part>> shards,
      Clock clock,
      List<Query.ReadChanges> queries) {
    this.shards = shards;
    this.clock = clock;
    this.queries = queries;
    this.beganNanos = clock.nanos();
    this.parts = new AtomicReferenceArray<>(queries.size());
    this.inFlight = new AtomicReferenceArray<>(queries.size());
    this.unanswered = new AtomicInteger(queries.size());
  }

  /** Returns what the shards have told; one that failed for now is left out, unless all did. */
  CompletableFuture<List<Part>> start() {
    for (int shard = 0; shard < queries.size(); shard++) {
      ask(shard, queries.get(shard).from(), queries.get(shard).waitMillis());
    }
    started = true;
    endIfDue();
    return answer;
  }

  private void ask(int shard, long from, int waitMillis) {
    Query.ReadChanges first = queries.get(shard);
    CompletableFuture<Part> asked;
    try {
      asked =
          shards.apply(
              new Query.ReadChanges(
                  first.keyspace(),
                  first.range(),
                  first.group(),
                  from,
                  first.previous(),
                  first.bytes(),
                  Math.min(waitMillis, ROUND_MILLIS)));
    } catch (RuntimeException e) {
      asked = CompletableFuture.failedFuture(e);
    }
    inFlight.set(shard, asked);
    var unused =
        asked.whenComplete(
            (part, failure) -> {
              if (failure == null) {
                answered(shard, part);
              } else {
                failed(shard, Futures.unwrap(failure));
              }
            });
  }

  /**
   * Once a shard has failed the others stop too, so that it does not go unheard while they wait.
   */
  private void answered(int shard, Part part) {
    parts.set(shard, part);
    int waitMillis = queries.get(shard).waitMillis();
    int left = waitMillis - (int) ((clock.nanos() - beganNanos) / 1_000_000);
    if (part.changes().isEmpty() && left > 0 && setback == null && !ended.get()) {
      ask(shard, part.position(), left);
      return;
    }
    // Shards that do not wait are all heard, so that the token advances in each.
    if (waitMillis > 0 && !part.changes().isEmpty()) {
      hasNews = true;
    }
    unanswered.decrementAndGet();
    endIfDue();
  }

  private void failed(int shard, Throwable cause) {
    boolean begins = queries.get(shard).from() == Query.ReadChanges.NOW;
    if (begins || !(cause instanceof KvException known && known.code().isRetryable())) {
      if (end()) {
        answer.completeExceptionally(cause);
      }
      return;
    }
    setback = cause;
    unanswered.decrementAndGet();
    endIfDue();
  }

  private void endIfDue() {
    if (!started || (!hasNews && unanswered.get() > 0) || !end()) {
      return;
    }
    List<Part> told = new ArrayList<>();
    for (int shard = 0; shard < parts.length(); shard++) {
      Part part = parts.get(shard);
      if (part != null) {
        told.add(part);
      }
    }
    Throwable failure = setback;
    if (told.isEmpty() && failure != null) {
      answer.completeExceptionally(failure);
    } else {
      answer.complete(told);
    }
  }

  /** Has the replicas of this node say how far they have looked; returns false the second time. */
  private boolean end() {
    if (ended.getAndSet(true)) {
      return false;
    }
    for (int shard = 0; shard < inFlight.length(); shard++) {
      CompletableFuture<Part> asked = inFlight.get(shard);
      if (asked instanceof PendingChanges local) {
        local.stopWaiting();
      } else if (asked != null) {
        asked.cancel(true);
      }
    }
    return true;
  }
}
