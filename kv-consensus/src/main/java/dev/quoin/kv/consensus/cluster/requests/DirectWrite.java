package dev.quoin.kv.consensus.cluster.requests;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.replica.Completion;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import java.util.concurrent.CompletableFuture;

/**
 * A put or delete that goes straight into the next log entry of a shard that this node leads. The
 * writes of all connections and protocols meet there, and are replicated, applied and completed
 * together, so a write needs no future of its own.
 *
 * <p>A write that was not applied because of a lock or a leader change starts again on the general
 * path, which waits, forwards or redirects.
 */
record DirectWrite(
    ClusterRequests requests,
    RoutingContext routing,
    long group,
    Request request,
    Receiver receiver)
    implements Completion {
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

  @Override
  public void applied(long index, Result result) {
    if (result instanceof Result.Refused refused) {
      receiver.fail(refused.toException());
    } else {
      receiver.answer(new Answer(result.toResponse(request), Shards.seen(routing, group, index)));
    }
  }

  @Override
  public void failed(KvException failure) {
    boolean isTransient =
        failure.code() == ErrorCode.CONFLICT || failure.code() == ErrorCode.UNAVAILABLE;
    if (isTransient && failure.outcome() == Outcome.NOT_APPLIED) {
      requests.route(routing, request, receiver);
    } else {
      receiver.fail(failure);
    }
  }
}
