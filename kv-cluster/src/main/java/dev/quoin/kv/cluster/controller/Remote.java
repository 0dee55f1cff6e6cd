package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/** The catalog and the shards, as the controller's tasks reach them. Thread-safe. */
record Remote(
    Platform platform, CatalogView view, CatalogClient catalog, LongFunction<Shard> shards) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  Executor executor() {
    return platform.scheduler()::execute;
  }

  long nanos() {
    return platform.clock().nanos();
  }

  /** Returns the usual deadline of a call that starts now. */
  long deadline() {
    return nanos() + TIMEOUT.toNanos();
  }

  /** Returns a future that completes at a time. */
  CompletableFuture<?> at(long timeNanos) {
    CompletableFuture<Boolean> reached = new CompletableFuture<>();
    var _ =
        platform
            .scheduler()
            .schedule(
                () -> reached.complete(true), Duration.ofNanos(Math.max(0, timeNanos - nanos())));
    return reached;
  }

  CompletableFuture<CatalogResult.Accepted> change(CatalogCommand command) {
    return catalog.change(command, deadline());
  }

  /** Submits a command, and fails if the group refuses it. */
  CompletableFuture<Applied> submit(long group, Command command, long deadlineNanos) {
    return shards
        .apply(group)
        .submit(Submission.of(command), deadlineNanos)
        .thenApply(applied -> {
          if (applied.result() instanceof Result.Refused refused) {
            throw refused.toException();
          }
          return applied;
        });
  }

  CompletableFuture<Response> read(
      long group, Query query, Consistency consistency, long deadlineNanos) {
    return shards
        .apply(group)
        .read(query, consistency, 0, deadlineNanos)
        .thenApply(ReadResult::response);
  }
}
