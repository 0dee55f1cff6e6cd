package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.internal.concurrent.Burst;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Reads from several Raft shards at once. The local replicas share one quorum round, and each node
 * that leads some of the other shards gets one request. A read that fails there is repeated alone.
 * Thread-safe.
 */
public record ShardReads(RoutedShard.Context context, LongFunction<Shard> shards) {
  /** Implements {@link Cluster#read}. */
  public List<CompletableFuture<ReadResult>> read(
      List<ShardQuery> queries, Consistency consistency, long deadlineNanos) {
    List<CompletableFuture<ReadResult>> results = new ArrayList<>(queries.size());
    Map<String, List<Remote>> byLeader = new TreeMap<>();
    Burst.run(() -> {
      for (ShardQuery query : queries) {
        String leader =
            context.groups().get(query.group()) == null ? context.leads().of(query.group()) : null;
        if (leader == null) {
          results.add(readAlone(query, consistency, deadlineNanos));
        } else {
          Remote remote = new Remote(query, new CompletableFuture<>());
          byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(remote);
          results.add(
              remote.result.thenCompose(result ->
                  result.isPresent()
                      ? CompletableFuture.completedFuture(result.get())
                      : readAlone(query, consistency, deadlineNanos)));
        }
      }
    });
    byLeader.forEach((leader, reads) -> send(leader, reads, consistency, deadlineNanos));
    return results;
  }

  /** A query for another node, whose result is empty if it failed there. */
  private record Remote(ShardQuery query, CompletableFuture<Optional<ReadResult>> result) {}

  private void send(String node, List<Remote> reads, Consistency consistency, long deadlineNanos) {
    List<ShardQuery> queries = reads.stream().map(Remote::query).toList();
    var _ =
        context
            .others()
            .read(node, queries, consistency, context.retries().attemptDeadline(deadlineNanos))
            .whenComplete((results, failure) -> {
              for (int i = 0; i < reads.size(); i++) {
                reads
                    .get(i)
                    .result
                    .complete(Optional.ofNullable(results == null ? null : results.get(i)));
              }
            });
  }

  private CompletableFuture<ReadResult> readAlone(
      ShardQuery query, Consistency consistency, long deadlineNanos) {
    return shards
        .apply(query.group())
        .read(query.query(), consistency, query.seen(), deadlineNanos);
  }
}
