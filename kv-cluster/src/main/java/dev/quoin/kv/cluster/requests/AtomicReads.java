package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Reads keys of several shards at one instant. Thread-safe; never blocks.
 *
 * <p>If two consecutive reads find the same versions, all entries had them at the instant between
 * those reads. An absent key has no version, and may have existed in between. So if its shard has
 * applied anything meanwhile, the shard's history must show that the key was not written. None of
 * this takes a lock or a log entry. If the keys keep changing, a transaction locks and reads them.
 *
 * @param commit executes a transaction
 */
record AtomicReads(
    Shards shards,
    MultiShardOperations reads,
    BiFunction<RoutingContext, Request.Transact, CompletableFuture<Answer>> commit) {
  /** How many reads are compared with their predecessor before the keys are locked. */
  private static final int MAX_COMPARISONS = 3;

  /** Locking more keys would delay writers for longer than a snapshot does. */
  private static final int MAX_LOCKED_KEYS = 1_024;

  /** The size of a shard's changed keys above which all its keys count as changed. */
  private static final int MAX_CHANGED_BYTES = 64 << 10;

  /** What a read has found, and the log index of each shard. */
  private record Observed(Map<Bytes, Version> versions, ReadToken indexes) {
    static Observed of(Answer answer) {
      Map<Bytes, Version> versions = new HashMap<>();
      for (Entry entry : ((Response.Entries) answer.response()).entries()) {
        versions.put(entry.key(), entry.version());
      }
      return new Observed(versions, answer.seen());
    }
  }

  /**
   * Executes a read. Fails with TOO_LARGE if the entries keep changing and do not fit in a
   * transaction; the caller can then use a snapshot. An eventual pool has no common instant.
   */
  CompletableFuture<Answer> getAll(RoutingContext routing, Request.GetAll all) {
    KeyspaceRoute keyspace = routing.keyspace(all.keyspace());
    if (!spansShards(routing, keyspace, all.keys()) || shards.isEventual(keyspace.pool())) {
      return reads.getAll(routing, all);
    }
    // Only a context with a read token gets the shards' indexes.
    RoutingContext indexed =
        RoutingContext.of(routing.context().withRoute(0, Bytes.EMPTY), routing.map());
    return reads
        .getAll(indexed, all)
        .thenCompose(first -> confirm(indexed, all, Observed.of(first), 1));
  }

  private static boolean spansShards(
      RoutingContext routing, KeyspaceRoute keyspace, List<Bytes> keys) {
    Shard first = null;
    for (Bytes key : keys) {
      Shard shard = routing.map().shard(keyspace, key);
      if (first != null && shard.group() != first.group()) {
        return true;
      }
      first = shard;
    }
    return false;
  }

  private CompletableFuture<Answer> confirm(
      RoutingContext routing, Request.GetAll all, Observed before, int comparison) {
    return reads
        .getAll(routing, all)
        .thenCompose(answer -> {
          Observed after = Observed.of(answer);
          return isUnchanged(routing, all, before, after)
              .thenCompose(isUnchanged -> {
                if (isUnchanged) {
                  return CompletableFuture.completedFuture(answer);
                }
                return comparison < MAX_COMPARISONS
                    ? confirm(routing, all, after, comparison + 1)
                    : readLocked(routing, all);
              });
        });
  }

  private CompletableFuture<Boolean> isUnchanged(
      RoutingContext routing, Request.GetAll all, Observed before, Observed after) {
    if (!before.versions.equals(after.versions)) {
      return CompletableFuture.completedFuture(false);
    }
    KeyspaceRoute keyspace = routing.keyspace(all.keyspace());
    Map<Shard, NavigableSet<Bytes>> doubtful = new LinkedHashMap<>();
    for (Bytes key : all.keys()) {
      if (!after.versions.containsKey(key)) {
        Shard shard = routing.map().shard(keyspace, key);
        if (before.indexes.index(shard.group()) != after.indexes.index(shard.group())) {
          doubtful.computeIfAbsent(shard, first -> new TreeSet<>()).add(key);
        }
      }
    }
    List<Shard> targets = List.copyOf(doubtful.keySet());
    List<NavigableSet<Bytes>> absent = List.copyOf(doubtful.values());
    if (targets.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return shards
        .gather(
            routing,
            targets,
            i ->
                new Query.ReadKeys(
                    keyspace.number(),
                    KeyRange.of(absent.get(i).first(), KeyRange.after(absent.get(i).last())),
                    StoredChange.endOf(before.indexes.index(targets.get(i).group())),
                    MAX_CHANGED_BYTES),
            Consistency.LINEARIZABLE)
        .thenApply(answers -> {
          for (int i = 0; i < answers.size(); i++) {
            List<Bytes> changed = Query.ReadKeys.Keys.of(answers.get(i).response()).keys();
            if (changed == null || changed.stream().anyMatch(absent.get(i)::contains)) {
              return false;
            }
          }
          return true;
        });
  }

  private CompletableFuture<Answer> readLocked(RoutingContext routing, Request.GetAll all) {
    List<Request> gets =
        all.keys().stream()
            .distinct()
            .<Request>map(key -> new Request.Get(all.keyspace(), key, all.options()))
            .toList();
    if (gets.size() > MAX_LOCKED_KEYS) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "the keys keep changing, and more than %s cannot be locked".formatted(MAX_LOCKED_KEYS));
    }
    return commit
        .apply(routing, new Request.Transact(List.of(), gets, List.of()))
        .handle((answer, failure) -> {
          if (failure != null) {
            KvException why = Failure.of(failure);
            throw why.outcome() == Outcome.NOT_APPLIED
                ? why
                : KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
          }
          List<Entry> entries =
              ((Response.Transacted) answer.response())
                  .responses().stream()
                      .map(found -> ((Response.Found) found).entry())
                      .filter(Objects::nonNull)
                      .toList();
          return new Answer(new Response.Entries(entries), answer.seen());
        });
  }
}
