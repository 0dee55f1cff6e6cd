package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.operation.Exchange;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes on the outcome of a batch or a transaction. If a full node or a quota rejects one that is
 * an {@link Exchange}, this repeats it as such. The node that has received the request decides,
 * because a shard sees only its own part. Never blocks.
 *
 * @param repeat executes the request again, and reports to {@code receiver}
 */
record Exchanges(
    Shards shards,
    RoutingContext routing,
    Request request,
    Receiver receiver,
    Consumer<RoutingContext> repeat)
    implements Receiver {
  @Override
  public void answer(Answer answer) {
    receiver.answer(answer);
  }

  @Override
  public void fail(Throwable failure) {
    if (!(Futures.unwrap(failure) instanceof KvException rejection)
        || rejection.code() != ErrorCode.NO_SPACE
        || rejection.outcome() != Outcome.NOT_APPLIED) {
      receiver.fail(failure);
      return;
    }
    // If the write cannot be judged, such as with an unreadable entry, the rejection stands.
    CompletableFuture<Boolean> judged =
        CompletableFuture.completedFuture(routing)
            .thenCompose(before -> isExchange(before.withMap(shards.map())))
            .exceptionally(unjudged -> {
              rejection.addSuppressed(unjudged);
              return false;
            });
    receiver.after(
        judged,
        isExchange -> {
          if (isExchange) {
            repeat.accept(routing.withMap(shards.map()).asExchange());
          } else {
            receiver.fail(failure);
          }
        });
  }

  private CompletableFuture<Boolean> isExchange(RoutingContext now) {
    List<Request> writes =
        request instanceof Request.Transact transact ? transact.then() : List.of(request);
    List<KeyspaceRoute> keyspaces =
        writes.stream().map(each -> keyspace(now, each)).distinct().toList();
    Exchange exchange = Exchange.of(operation(now));
    // In an eventual pool, a tombstone takes the place of the key.
    if (exchange == null || keyspaces.stream().anyMatch(each -> shards.isEventual(each.pool()))) {
      return CompletableFuture.completedFuture(false);
    }
    Map<Exchange.Key, Entry> stored = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            keyspaces.stream()
                .map(keyspace -> read(now, keyspace, exchange, stored))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            exchange.isOutdated(stored)
                || (exchange.addsNoKey(stored::containsKey)
                    && keyspaces.stream()
                        .map(KeyspaceRoute::number)
                        .filter(shards::isOverQuota)
                        .allMatch(keyspace -> exchange.addsNoBytes(keyspace, stored))));
  }

  private Operation operation(RoutingContext now) {
    if (!(request instanceof Request.Transact transact)) {
      return Operation.of(keyspace(now, request), request, 0);
    }
    return new TransactOperation(
        transact.checks().stream()
            .map(check -> Precondition.of(now.keyspace(check.keyspace()), check, false))
            .toList(),
        steps(now, transact.then()),
        steps(now, transact.otherwise()));
  }

  private static List<Operation> steps(RoutingContext now, List<Request> parts) {
    return parts.stream()
        .<Operation>map(part -> Operation.step(keyspace(now, part), part))
        .toList();
  }

  private static KeyspaceRoute keyspace(RoutingContext now, Request part) {
    return now.keyspace(String.valueOf(part.keyspace()));
  }

  /** Adds the entries of a keyspace that the exchange changes to {@code stored}. */
  private CompletableFuture<?> read(
      RoutingContext now,
      KeyspaceRoute keyspace,
      Exchange exchange,
      Map<Exchange.Key, Entry> stored) {
    Map<ShardMap.Shard, List<Bytes>> byShard = new LinkedHashMap<>();
    for (Exchange.Key key : exchange.keys()) {
      if (key.keyspace() == keyspace.number()) {
        byShard
            .computeIfAbsent(now.map().shard(keyspace, key.key()), none -> new ArrayList<>())
            .add(key.key());
      }
    }
    if (byShard.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<List<Bytes>> keys = List.copyOf(byShard.values());
    return shards
        .readAll(
            now,
            keyspace,
            List.copyOf(byShard.keySet()),
            i -> new Query.GetAll(keyspace.number(), keys.get(i)),
            Consistency.LINEARIZABLE,
            ResponseBudget.MAX_BYTES)
        .thenAccept(answers -> {
          for (Answer answer : answers) {
            for (Entry entry : ((Response.Entries) answer.response()).entries()) {
              stored.put(new Exchange.Key(keyspace.number(), entry.key()), entry);
            }
          }
        });
  }
}
