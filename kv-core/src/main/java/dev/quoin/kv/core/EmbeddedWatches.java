package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;

/** Serves watches from an embedded store's {@link WriteFeed}. */
record EmbeddedWatches(EmbeddedStore store) implements WatchRequests {
  /** The size of changes at which a response is full. */
  private static final int RESPONSE_BYTES = 1 << 20;

  @Override
  public CompletableFuture<Response.Changes> ask(Request.Watch request) {
    Arguments.checkKeyspace(request.keyspace());
    store.checkOpen();
    KeyspaceTable table = store.directory.find(request.keyspace());
    int keyspace = table == null ? WatchToken.NO_KEYSPACE : table.route().number();
    WatchToken token = WatchToken.decode(request.token());
    long group = store.feed.group();
    long from = token.positions().index(group);
    if (!token.equals(WatchToken.NOW)) {
      if (from == 0) {
        throw KvException.notApplied(
            ErrorCode.HISTORY_GONE,
            "the watch token belongs to another store, or predates a restart of this one, whose"
                + " change history is kept only in memory; start a new watch, then scan the range"
                + " again");
      }
      token.check(request.keyspace(), keyspace);
    }
    Query.ReadChanges query =
        new Query.ReadChanges(
            table == null ? Query.ReadChanges.NO_KEYSPACE : keyspace,
            request.range(),
            group,
            from,
            request.previous(),
            RESPONSE_BYTES,
            table == null
                ? Math.min(request.waitMillis(), Query.ReadChanges.KEYSPACE_POLL_MILLIS)
                : request.waitMillis(),
            request.withExpiries());
    CompletableFuture<Response.Changes.Part> part =
        store.feed.read(query, Deadline.after(store.clock, store.options.timeout()));
    CompletableFuture<Response.Changes> response =
        table == null && from != Query.ReadChanges.NOW
            ? part.thenCompose(found -> awaitKeyspace(request, found))
            : respond(keyspace, part, request.withExpiries());
    var _ =
        response.whenComplete((done, failure) -> {
          if (response.isCancelled()) {
            part.cancel(true);
          }
        });
    return response;
  }

  /** Executes a request. Blocks while a write that has returned is not in the history yet. */
  Response revalidate(Request.Revalidate request, Deadline deadline) {
    Arguments.checkKeyspace(request.name());
    KeyspaceTable table = store.directory.find(request.name());
    if (table == null) {
      return Revalidation.NOTHING;
    }
    int keyspace = table.route().number();
    long group = store.feed.group();
    Query.ReadChanges now =
        new Query.ReadChanges(keyspace, KeyRange.all(), group, Query.ReadChanges.NOW, false, 1, 0);
    var _ = await(respond(keyspace, store.feed.read(now, deadline), false));
    deadline.check(Outcome.NOT_APPLIED);
    Revalidation call =
        new Revalidation(request, ReadToken.historyOf(""), keyspace, List.of(group));
    return call.respond(call.queries().stream().map(store.feed.history()::keys).toList());
  }

  /**
   * Wraps a part in a response. A dependent stage would never complete if there was no memory to
   * record its failure, so this retries instead.
   */
  private CompletableFuture<Response.Changes> respond(
      int keyspace, CompletableFuture<Response.Changes.Part> part, boolean withTime) {
    CompletableFuture<Response.Changes> response = new CompletableFuture<>();
    Runnable complete =
        () -> {
          try {
            response.complete(new Response.Changes(keyspace, List.of(part.join()), time(withTime)));
          } catch (CompletionException | CancellationException e) {
            response.completeExceptionally(e);
          }
        };
    BackgroundTask retry =
        new BackgroundTask(
            store.options.platform().scheduler(),
            Duration.ZERO,
            complete::run,
            EmbeddedWatches::logFailure);
    var _ =
        part.whenComplete((found, failure) -> {
          try {
            complete.run();
          } catch (Error e) {
            retry.request();
          }
        });
    return response;
  }

  private long time(boolean isWanted) {
    return isWanted ? store.expiries.nowMillis() : 0;
  }

  private static void logFailure(Throwable failure) {
    System.getLogger(EmbeddedWatches.class.getName())
        .log(System.Logger.Level.WARNING, "failed to respond to a watch; will retry", failure);
  }

  /** Keeps polling for a missing keyspace. The token advances only while it is still missing. */
  private CompletableFuture<Response.Changes> awaitKeyspace(
      Request.Watch request, Response.Changes.Part reached) {
    boolean exists = store.directory.find(request.keyspace()) != null;
    Response.Changes nothing =
        new Response.Changes(
            WatchToken.NO_KEYSPACE,
            exists ? List.of() : List.of(reached),
            time(request.withExpiries()));
    int remainingMillis = request.waitMillis() - Query.ReadChanges.KEYSPACE_POLL_MILLIS;
    if (remainingMillis <= 0) {
      return CompletableFuture.completedFuture(nothing);
    }
    Bytes token = WatchToken.decode(request.token()).after(nothing).encode();
    return ask(request.from(token, remainingMillis));
  }

  @Override
  public Response.Changes await(CompletableFuture<Response.Changes> response) {
    try {
      return response.get();
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw KvException.notApplied(ErrorCode.CANCELLED, "interrupted while watching", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KvException known) {
        throw new KvException(
            known.code(), known.outcome(), String.valueOf(known.getMessage()), known);
      }
      throw new IllegalStateException("the watch failed with " + e.getCause(), e);
    }
  }

  @Override
  public void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }
}
