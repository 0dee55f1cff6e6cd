package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Reads that may span several shards. They are not atomic across shards; see {@link AtomicReads}.
 */
final class MultiShardOperations {

  private final Shards shards;

  MultiShardOperations(Shards shards) {
    this.shards = shards;
  }

  CompletableFuture<Answer> getAll(RoutingContext routing, Request.GetAll all) {
    KeyspaceRoute keyspace = routing.keyspace(all.keyspace());
    Consistency consistency = shards.consistency(keyspace, all.consistency());
    Set<Bytes> keys = new LinkedHashSet<>(all.keys());
    Map<Shard, List<Bytes>> byShard = new LinkedHashMap<>();
    for (Bytes key : keys) {
      KeyspaceLimits.checkKey(keyspace, key);
      byShard
          .computeIfAbsent(routing.map().shard(keyspace, key), none -> new ArrayList<>())
          .add(key);
    }
    List<Shard> targets = List.copyOf(byShard.keySet());
    List<List<Bytes>> shardKeys = List.copyOf(byShard.values());
    IntFunction<Query> queries = i -> new Query.GetAll(keyspace.number(), shardKeys.get(i));
    return targets.size() == 1
        ? shards.readOneCounted(routing, targets.get(0), queries.apply(0), consistency)
        : shards
            .readAll(routing, keyspace, targets, queries, consistency, ResponseBudget.MAX_BYTES)
            .thenApply(answers -> inOrder(keys, answers));
  }

  private static Answer inOrder(Set<Bytes> keys, List<Answer> answers) {
    Map<Bytes, Entry> found = new HashMap<>();
    for (Answer answer : answers) {
      for (Entry entry : ((Response.Entries) answer.response()).entries()) {
        found.put(entry.key(), entry);
      }
    }
    List<Entry> entries = new ArrayList<>(found.size());
    for (Bytes key : keys) {
      Entry entry = found.get(key);
      if (entry != null) {
        entries.add(entry);
      }
    }
    return new Answer(new Response.Entries(entries), AnswerCollector.seen(answers));
  }

  CompletableFuture<Answer> count(RoutingContext routing, Request.Count count) {
    KeyspaceRoute keyspace = routing.keyspace(count.keyspace());
    List<Shard> targets = routing.map().shards(keyspace, count.range());
    Query query = Query.of(keyspace.number(), count);
    Consistency consistency = shards.consistency(keyspace, null);
    if (targets.size() == 1) {
      return shards.readOne(routing, targets.get(0), query, consistency);
    }
    return AnswerCollector.reads(
        targets.stream().map(shard -> shards.read(routing, shard, query, consistency)).toList(),
        answers -> {
          long sum = 0;
          long bytes = 0;
          for (Answer answer : answers) {
            Response.Counted part = (Response.Counted) answer.response();
            sum += part.count();
            bytes += part.bytes();
          }
          return new Answer(new Response.Counted(sum, bytes), AnswerCollector.seen(answers));
        });
  }
}
