package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.command.RequestTranslator;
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
    RequestTranslator.check(keyspace, read);
    shards.checkFeatures(read);
    return shards.readOne(
        asked,
        asked.map().shard(keyspace, Objects.requireNonNull(read.key())),
        RequestTranslator.query(keyspace.number(), read),
        shards.consistency(keyspace, read.consistency()));
  }

  /** Carries out a put, an update, a deletion or a batch. */
  CompletableFuture<Answer> write(RoutingContext asked, Request write) {
    KeyspaceRoute keyspace = asked.keyspace(String.valueOf(write.keyspace()));
    RequestTranslator.check(keyspace, write);
    shards.checkFeatures(write);
    // A batch of no writes has a version as well, from wherever the empty key would be.
    Bytes key = write.key();
    return shards.writeOne(
        asked,
        asked.map().shard(keyspace, key == null ? Bytes.EMPTY : key),
        write,
        RequestTranslator.command(keyspace, write, MultiShardOperations.REMOVED_PER_STEP));
  }
}
