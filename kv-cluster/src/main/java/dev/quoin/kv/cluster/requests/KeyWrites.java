package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the writes that name their keys and go to one shard. Each is validated and counted
 * toward its quota once. Thread-safe; never blocks.
 *
 * <p>If this node leads the shard, the write goes straight into the next log entry. The writes of
 * all connections and protocols meet there and are completed together, so a write needs no future
 * of its own. Otherwise, and after a lock or a change of leader has rejected it, the write waits,
 * or is forwarded or redirected.
 */
record KeyWrites(Shards shards, UnknownKeyspaces unknown) {
  /**
   * Starts a put, update, delete, batch or {@link Request.WriteAll}.
   *
   * @throws KvException if the write is invalid, or exceeds its quota
   */
  void start(RoutingContext routing, Request request, Receiver receiver) {
    Answer moved = shards.cutovers().redirect(routing, request);
    KeyspaceRoute keyspace = routing.map().keyspaces().get(request.keyspace());
    if (request instanceof Request.WriteAll all && all.writes().isEmpty()) {
      receiver.answer(Answer.NO_PARTS);
    } else if (moved != null) {
      receiver.answer(moved);
    } else if (keyspace != null) {
      new Write(shards, routing, keyspace, request, admit(routing, keyspace, request), receiver)
          .start();
    } else {
      receiver.after(
          unknown.find(routing, request),
          found -> {
            if (found) {
              start(routing.withMap(shards.map()), request, receiver);
            } else {
              receiver.answer(unknown.absent(request));
            }
          });
    }
  }

  private Operation admit(RoutingContext routing, KeyspaceRoute keyspace, Request request) {
    if (request instanceof Request.WriteAll all) {
      shards.checkOrdered(keyspace, "batched puts and deletes");
      return WriteAllOperation.of(
          keyspace, all, (part, write) -> shards.countTowardQuota(keyspace, part, write) == null);
    }
    Operation operation = Operation.of(keyspace, request, RangeDeletions.REMOVED_PER_STEP);
    shards.checkQuota(routing, keyspace, request, operation);
    return operation;
  }

  /** A write that has passed its checks. */
  private record Write(
      Shards shards,
      RoutingContext routing,
      KeyspaceRoute keyspace,
      Request request,
      Operation operation,
      Receiver receiver) {
    void start() {
      ShardMap.Shard location = location(routing.map());
      Shard leader = shards.directTarget(routing, location);
      if (leader == null
          || !leader.trySubmit(
              routing.submission(operationAt(routing.map(), location)),
              routing.deadlineNanos(),
              new Direct(this, location.group()))) {
        route();
      }
    }

    void route() {
      try {
        receiver.await(shards.cutovers().across(routing, this::attempt));
      } catch (KvException e) {
        receiver.fail(e);
      }
    }

    private CompletableFuture<Answer> attempt(RoutingContext now) {
      Answer moved = shards.cutovers().redirect(now, request);
      if (moved != null) {
        return CompletableFuture.completedFuture(moved);
      }
      ShardMap.Shard location = location(now.map());
      return shards.writeOne(now, location, request, operationAt(now.map(), location));
    }

    /** An empty batch also returns a version, which comes from the shard of the empty key. */
    private ShardMap.Shard location(ShardMap map) {
      return map.shard(keyspace, Objects.requireNonNullElse(request.key(), Bytes.EMPTY));
    }

    /**
     * Leaves out all writes of a request whose keys a split has separated. The command still goes
     * to the shard of the first key, whose copy of the session has the result if the parent applied
     * an earlier attempt. If not, the shard stores that nothing was applied. The parent is sealed,
     * and all later attempts come to the same shard, so that answer stays true.
     */
    private Operation operationAt(ShardMap map, ShardMap.Shard location) {
      if (operation instanceof WriteAllOperation all) {
        for (Request part : request.subrequests()) {
          if (map.shard(keyspace, Objects.requireNonNull(part.key())).group() != location.group()) {
            return all.without(write -> true);
          }
        }
      }
      return operation;
    }
  }

  /** Completes a write that went straight to the local leader of {@code group}. */
  private record Direct(Write write, long group) implements Completion {
    @Override
    public void applied(long index, Result result) {
      Response response;
      try {
        response = result.toResponse(write.request);
      } catch (KvException refusal) {
        write.receiver.fail(refusal);
        return;
      }
      write.receiver.answer(new Answer(response, Shards.seen(write.routing, group, index)));
    }

    @Override
    public void failed(KvException failure) {
      boolean isTransient =
          failure.code() == ErrorCode.CONFLICT || failure.code() == ErrorCode.UNAVAILABLE;
      if (isTransient && failure.outcome() == Outcome.NOT_APPLIED) {
        write.route();
      } else {
        write.receiver.fail(failure);
      }
    }
  }
}
