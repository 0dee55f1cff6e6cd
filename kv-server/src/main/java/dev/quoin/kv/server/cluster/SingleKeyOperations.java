package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Operations whose keys share one route, and therefore one shard. */
final class SingleKeyOperations {
  private final Shards shards;

  SingleKeyOperations(Shards shards) {
    this.shards = shards;
  }

  CompletableFuture<Answer> read(RoutingContext routing, Request read) {
    KeyspaceRoute keyspace = routing.keyspace(String.valueOf(read.keyspace()));
    Query query = Query.of(keyspace, read);
    shards.checkFeatures(read);
    return shards.readOne(
        routing,
        routing.map().shard(keyspace, Objects.requireNonNull(read.key())),
        query,
        shards.consistency(keyspace, read.consistency()));
  }

  /** Executes a put, update, delete or batch. */
  CompletableFuture<Answer> write(RoutingContext routing, Request write) {
    KeyspaceRoute keyspace = routing.keyspace(String.valueOf(write.keyspace()));
    Operation operation = Operation.of(keyspace, write, MultiShardOperations.REMOVED_PER_STEP);
    shards.checkFeatures(write);
    // An empty batch also returns a version, which comes from the shard of the empty key.
    Bytes key = write.key();
    return shards.writeOne(
        routing, routing.map().shard(keyspace, key == null ? Bytes.EMPTY : key), write, operation);
  }
}
