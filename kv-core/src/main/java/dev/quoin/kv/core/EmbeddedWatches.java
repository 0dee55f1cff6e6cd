package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.watch.WatchToken;
import dev.quoin.kv.spi.watch.WatchableStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;

/** What has changed in an embedded store. */
record EmbeddedWatches(EmbeddedStore store) implements WatchableStore {
  /** After how many bytes of changes an answer is full. */
  private static final int ANSWER_BYTES = 1 << 20;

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
      token.check(request.keyspace(), keyspace);
      if (from == 0) {
        throw KvException.notApplied(
            ErrorCode.HISTORY_GONE,
            "the store was opened again since the watch was there, and keeps changes in memory"
                + " (expected: a token from after that); read the entries anew, and watch from then"
                + " on");
      }
    }
    Query.ReadChanges query =
        new Query.ReadChanges(
            table == null ? Query.ReadChanges.NO_KEYSPACE : keyspace,
            request.range(),
            group,
            from,
            request.previous(),
            ANSWER_BYTES,
            table == null
                ? Math.min(request.waitMillis(), Query.ReadChanges.LOOK_MILLIS)
                : request.waitMillis());
    CompletableFuture<Response.Changes.Part> part =
        store.feed.read(query, new Deadline(store.clock, store.options.timeout()));
    CompletableFuture<Response.Changes> answer =
        table == null && from != Query.ReadChanges.NOW
            ? part.thenCompose(found -> look(request, found))
            : part.thenApply(found -> new Response.Changes(keyspace, List.of(found)));
    var unused =
        answer.whenComplete(
            (done, failure) -> {
              if (answer.isCancelled()) {
                part.cancel(true);
              }
            });
    return answer;
  }

  /** Goes on waiting for a keyspace; up to where it was not there nothing was written to it. */
  private CompletableFuture<Response.Changes> look(
      Request.Watch request, Response.Changes.Part reached) {
    boolean isThere = store.directory.find(request.keyspace()) != null;
    Response.Changes nothing =
        new Response.Changes(WatchToken.NO_KEYSPACE, isThere ? List.of() : List.of(reached));
    int left = request.waitMillis() - Query.ReadChanges.LOOK_MILLIS;
    if (left <= 0) {
      return CompletableFuture.completedFuture(nothing);
    }
    Bytes token = WatchToken.decode(request.token()).after(nothing).encode();
    return ask(
        new Request.Watch(request.keyspace(), request.range(), token, request.previous(), left));
  }

  @Override
  public Response.Changes await(CompletableFuture<Response.Changes> answer) {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw KvException.notApplied(ErrorCode.CANCELLED, "interrupted while watching", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KvException known) {
        throw new KvException(
            known.code(), known.outcome(), String.valueOf(known.getMessage()), known);
      }
      throw new IllegalStateException("a watch ended with " + e.getCause(), e);
    }
  }

  @Override
  public void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }
}
