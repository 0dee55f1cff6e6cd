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

/** The verbs that concern one route, and so one shard. */
final class SingleKeyOperations {
  private final Shards shards;

  SingleKeyOperations(Shards shards) {
    this.shards = shards;
  }

  /** Reads what concerns one key. */
  CompletableFuture<Answer> read(RoutingContext asked, Request read) {
    KeyspaceRoute keyspace = asked.keyspace(String.valueOf(read.keyspace()));
    Query query = Query.of(keyspace, read);
    shards.checkFeatures(read);
    return shards.readOne(
        asked,
        asked.map().shard(keyspace, Objects.requireNonNull(read.key())),
        query,
        shards.consistency(keyspace, read.consistency()));
  }

  /** Carries out a put, an update, a deletion or a batch. */
  CompletableFuture<Answer> write(RoutingContext asked, Request write) {
    KeyspaceRoute keyspace = asked.keyspace(String.valueOf(write.keyspace()));
    Operation operation = Operation.of(keyspace, write, MultiShardOperations.REMOVED_PER_STEP);
    shards.checkFeatures(write);
    // A batch of no writes has a version as well, from wherever the empty key would be.
    Bytes key = write.key();
    return shards.writeOne(
        asked, asked.map().shard(keyspace, key == null ? Bytes.EMPTY : key), write, operation);
  }
}
