package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.state.Decision;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Completes cross-shard transactions whose coordinator has failed or is too slow. Each group's
 * leader resolves the group's prepared transactions and propagates its decisions. Not thread-safe.
 */
public final class UnresolvedTransactions {
  /** The age of a lock at which the nodes are asked whether its transaction has a coordinator. */
  private static final Duration ORPHAN_CHECK_AFTER = Duration.ofMillis(200);

  /** The age of a lock at which its transaction is resolved even if it has a coordinator. */
  private static final Duration RESOLVE_AFTER = Duration.ofSeconds(3);

  /** The age of a decision at which it is resent to all participants and then forgotten. */
  private static final Duration FORGET_AFTER = Duration.ofSeconds(5);

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_IN_FLIGHT = 256;

  private static final System.Logger LOG = System.getLogger(UnresolvedTransactions.class.getName());

  private final Clock clock;
  private final LongFunction<Shard> shards;
  private final Supplier<CatalogState> catalog;
  private final Set<Work> inFlight = ConcurrentHashMap.newKeySet();

  /** When this node first saw each lock. The lock's own timestamp may come from a wrong clock. */
  private Map<Work, Long> seenNanos = Map.of();

  private record Work(long group, TransactionId id) {}

  public UnresolvedTransactions(
      Clock clock, LongFunction<Shard> shards, Supplier<CatalogState> catalog) {
    this.catalog = catalog;
    this.clock = clock;
    this.shards = shards;
  }

  /** Starts the work that is due. {@code orphans} selects the transactions with no coordinator. */
  public void tick(
      Collection<GroupReplica> replicas,
      Function<List<TransactionId>, CompletableFuture<List<TransactionId>>> orphans) {

    long now = clock.nanos();
    Map<Work, Long> seen = new HashMap<>();
    Map<Work, Long> suspects = new LinkedHashMap<>();
    for (GroupReplica replica : replicas) {
      long group = replica.member().id();
      boolean leads = replica.member().leads();
      for (var prepared : replica.machine().preparedBefore(Long.MAX_VALUE).entrySet()) {
        Work lock = new Work(group, prepared.getKey());
        long since = seenNanos.getOrDefault(lock, now);
        seen.put(lock, since);
        if (leads && now - since >= RESOLVE_AFTER.toNanos()) {
          begin(lock, () -> resolve(lock, prepared.getValue()));
        } else if (leads
            && now - since >= ORPHAN_CHECK_AFTER.toNanos()
            && !inFlight.contains(lock)) {
          suspects.put(lock, prepared.getValue());
        }
      }
      if (leads) {
        long forgetBefore =
            replica.replica().now() - HybridLogicalClock.at(FORGET_AFTER.toMillis());
        replica
            .machine()
            .decidedBefore(forgetBefore)
            .forEach(
                (id, decision) -> begin(new Work(group, id), () -> propagate(group, id, decision)));
      }
    }
    seenNanos = seen;
    if (!suspects.isEmpty()) {
      resolveOrphans(
          suspects, orphans.apply(suspects.keySet().stream().map(Work::id).distinct().toList()));
    }
  }

  private void resolveOrphans(
      Map<Work, Long> deciders, CompletableFuture<List<TransactionId>> orphans) {
    var _ =
        orphans.thenAccept(ids ->
            deciders.forEach((lock, decider) -> {
              if (ids.contains(lock.id())) {
                begin(lock, () -> resolve(lock, decider));
              }
            }));
  }

  private void begin(Work work, Supplier<CompletableFuture<?>> task) {
    if (inFlight.size() >= MAX_IN_FLIGHT || !inFlight.add(work)) {
      return;
    }
    var _ =
        CompletableFuture.completedFuture(work)
            .thenCompose(same -> task.get())
            .whenComplete((done, failure) -> {
              inFlight.remove(work);
              if (failure != null) {
                LOG.log(
                    System.Logger.Level.DEBUG,
                    "recovery of " + work + " failed and will be retried",
                    failure);
              }
            });
  }

  private CompletableFuture<?> resolve(Work lock, long decider) {
    return submit(decider, new Command.Abort(lock.id()))
        .thenCompose(applied -> {
          long time = applied.result() instanceof Result.Decided decided ? decided.time() : 0;
          return submit(lock.group(), new Command.Resolve(lock.id(), time));
        });
  }

  private CompletableFuture<?> propagate(long group, TransactionId id, Decision decision) {
    return CompletableFuture.allOf(
            decision.others().stream()
                .map(other -> submit(other, new Command.Resolve(id, decision.time())))
                .toArray(CompletableFuture[]::new))
        .thenCompose(resolved -> submit(group, new Command.Forget(id)));
  }

  private CompletableFuture<Applied> submit(long named, Command command) {
    CatalogState state = catalog.get();
    long group = state.lineage().afterRecoveries(named);
    if (state.lineage().isRetired(group) && !state.groups().containsKey(group)) {
      // The parent of a split is removed only once it has no lock and no commit to pass on.
      return CompletableFuture.completedFuture(new Applied(0, new Result.Aborted()));
    }
    return shards
        .apply(group)
        .submit(Submission.of(command), clock.nanos() + COMMAND_TIMEOUT.toNanos());
  }
}
