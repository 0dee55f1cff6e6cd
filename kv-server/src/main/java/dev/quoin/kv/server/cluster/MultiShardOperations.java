package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.AnswerBudget;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.Operation;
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

/** The verbs that may concern several shards; each answers from a point in time of its own. */
final class MultiShardOperations {
  /** How many entries of one shard are removed in a step: what others of it have to wait for. */
  static final int REMOVED_PER_STEP = 1024;

  private final Shards shards;

  MultiShardOperations(Shards shards) {
    this.shards = shards;
  }

  CompletableFuture<Answer> getAll(RoutingContext asked, Request.GetAll all) {
    KeyspaceRoute keyspace = asked.keyspace(all.keyspace());
    Consistency consistency = shards.consistency(keyspace, all.consistency());
    Set<Bytes> keys = new LinkedHashSet<>(all.keys());
    Map<Shard, List<Bytes>> byShard = new LinkedHashMap<>();
    for (Bytes key : keys) {
      KeyspaceLimits.checkKey(keyspace, key);
      byShard.computeIfAbsent(asked.map().shard(keyspace, key), none -> new ArrayList<>()).add(key);
    }
    List<CompletableFuture<Answer>> parts = new ArrayList<>();
    byShard.forEach(
        (shard, its) -> {
          Query query = new Query.GetAll(keyspace.number(), its);
          parts.add(
              byShard.size() == 1
                  ? shards.readOne(asked, shard, query, consistency)
                  : shards.read(asked, shard, query, consistency));
        });
    return parts.size() == 1
        ? parts.get(0)
        : AnswerCollector.reads(parts, answers -> inOrder(keyspace.name(), keys, answers));
  }

  private static Answer inOrder(String keyspace, Set<Bytes> keys, List<Answer> answers) {
    Map<Bytes, Entry> found = new HashMap<>();
    long bytes = 0;
    for (Answer answer : answers) {
      for (Entry entry : ((Response.Entries) answer.response()).entries()) {
        found.put(entry.key(), entry);
        bytes += entry.key().length() + entry.value().length();
      }
    }
    if (bytes > AnswerBudget.MAX_BYTES && found.size() > 1) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "keyspace %s: the entries together have more than %s bytes; ask for fewer at a time"
              .formatted(keyspace, AnswerBudget.MAX_BYTES));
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

  CompletableFuture<Answer> count(RoutingContext asked, Request.Count count) {
    KeyspaceRoute keyspace = asked.keyspace(count.keyspace());
    List<Shard> concerned = asked.map().shards(keyspace, count.range());
    Query query = Query.of(keyspace.number(), count);
    Consistency consistency = shards.consistency(keyspace, null);
    if (concerned.size() == 1) {
      return shards.readOne(asked, concerned.get(0), query, consistency);
    }
    return AnswerCollector.reads(
        concerned.stream().map(shard -> shards.read(asked, shard, query, consistency)).toList(),
        answers -> {
          long sum = 0;
          for (Answer answer : answers) {
            sum += ((Response.Counted) answer.response()).count();
          }
          return new Answer(new Response.Counted(sum), AnswerCollector.seen(answers));
        });
  }

  /**
   * Has each shard remove its first entries of the range, in one atomic step each. All have the
   * same place in the session, so that a step that is asked for again removes nothing more.
   */
  CompletableFuture<Answer> deleteRange(RoutingContext asked, Request.DeleteRange delete) {
    KeyspaceRoute keyspace = asked.keyspace(delete.keyspace());
    List<Shard> concerned = asked.map().shards(keyspace, delete.range());
    Command command = Operation.of(keyspace, delete, REMOVED_PER_STEP);
    if (concerned.size() == 1) {
      return shards.writeOne(asked, concerned.get(0), delete, command);
    }
    return AnswerCollector.writes(
        concerned.stream().map(shard -> shards.write(asked, shard, delete, command)).toList(),
        answers -> {
          long sum = 0;
          boolean more = false;
          for (Answer answer : answers) {
            Response.Removed removed = (Response.Removed) answer.response();
            sum += removed.count();
            more |= removed.more();
          }
          return new Answer(new Response.Removed(sum, more), AnswerCollector.seen(answers));
        });
  }
}
