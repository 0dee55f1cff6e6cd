package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.replica.Completion;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.concurrent.CompletableFuture;

/**
 * A put or delete that goes straight into the next log entry of a shard that this node leads. The
 * writes of all connections and protocols meet there, and are replicated, applied and completed
 * together, so a write needs no future of its own.
 *
 * <p>A write that was not applied because of a lock or a leader change starts again on the general
 * path, which waits, forwards or redirects.
 */
final class DirectWrite implements Completion {
  /** Receives the answer to a request, or its failure. Must not throw. */
  interface Receiver {
    void answer(Answer answer);

    void fail(Throwable failure);

    /** Reports the outcome of a future. */
    default void await(CompletableFuture<Answer> future) {
      var unused =
          future.whenComplete(
              (answer, failure) -> {
                if (failure == null) {
                  answer(answer);
                } else {
                  fail(Futures.unwrap(failure));
                }
              });
    }
  }

  private final Shards shards;
  private final RoutingContext routing;
  private final ShardMap.Shard location;
  private final Request request;
  private final Operation.OnKey operation;
  private final Receiver receiver;

  private DirectWrite(
      Shards shards,
      RoutingContext routing,
      ShardMap.Shard location,
      Request request,
      Operation.OnKey operation,
      Receiver receiver) {
    this.shards = shards;
    this.routing = routing;
    this.location = location;
    this.request = request;
    this.operation = operation;
    this.receiver = receiver;
  }

  /**
   * Starts a put or delete, directly if possible. Returns false if its keyspace is unknown.
   *
   * @throws KvException if the write is invalid
   */
  static boolean start(Shards shards, RoutingContext routing, Request request, Receiver receiver) {
    KeyspaceRoute keyspace = routing.map().keyspaces().get(request.keyspace());
    if (keyspace == null) {
      return false;
    }
    Operation.OnKey operation = Operation.step(keyspace, request);
    shards.checkFeatures(request);
    shards.checkQuota(keyspace, request, operation);
    ShardMap.Shard location = routing.map().shard(keyspace, operation.key());
    DirectWrite write = new DirectWrite(shards, routing, location, request, operation, receiver);
    if (!shards.trySubmit(routing, location, operation, write)) {
      write.takeGeneralPath();
    }
    return true;
  }

  private void takeGeneralPath() {
    receiver.await(shards.cutovers().route(routing, request, this::write));
  }

  private CompletableFuture<Answer> write(RoutingContext now) {
    KeyspaceRoute keyspace = now.keyspace(String.valueOf(request.keyspace()));
    return shards.writeOne(now, now.map().shard(keyspace, operation.key()), request, operation);
  }

  @Override
  public void applied(long index, Result result) {
    if (result instanceof Result.Refused refused) {
      receiver.fail(refused.toException());
    } else {
      receiver.answer(
          new Answer(result.toResponse(request), Shards.seen(routing, location.group(), index)));
    }
  }

  @Override
  public void failed(KvException failure) {
    boolean isTransient =
        failure.code() == ErrorCode.CONFLICT || failure.code() == ErrorCode.UNAVAILABLE;
    if (!isTransient || failure.outcome() != Outcome.NOT_APPLIED) {
      receiver.fail(failure);
      return;
    }
    try {
      takeGeneralPath();
    } catch (KvException e) {
      receiver.fail(e);
    }
  }
}
