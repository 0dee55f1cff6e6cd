package dev.quoin.kv.consensus.transaction;

import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.state.Decision;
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
 * Ends transactions over several groups whose own node has not, as it died or is slow: whoever
 * leads a group does so for what that group holds or has decided. For one thread at a time.
 */
public final class UnresolvedTransactions {
  /** How old a lock is before the nodes are asked whether one still coordinates its transaction. */
  private static final Duration SUSPECT = Duration.ofMillis(200);

  /** How old a lock is before its transaction is ended, whatever its coordinator says. */
  private static final Duration OVERDUE = Duration.ofSeconds(3);

  /** How old a decision is before its group sees to it that all others hear of it. */
  private static final Duration FORGETTING = Duration.ofSeconds(5);

  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final int AT_ONCE = 256;

  private static final System.Logger LOG = System.getLogger(UnresolvedTransactions.class.getName());

  private final Clock clock;
  private final LongFunction<Shard> shards;
  private final Set<Work> inFlight = ConcurrentHashMap.newKeySet();

  /** When this node first saw each lock: the clock that stamped it may be wrong. */
  private Map<Work, Long> seenNanos = Map.of();

  private record Work(long group, TransactionId id) {}

  public UnresolvedTransactions(Clock clock, LongFunction<Shard> shards) {
    this.clock = clock;
    this.shards = shards;
  }

  /**
   * Begins what there is to do.
   *
   * @param orphans finds those of some transactions that no node coordinates
   */
  public void tick(
      Collection<GroupReplica> replicas,
      Function<List<TransactionId>, CompletableFuture<List<TransactionId>>> orphans) {

    long now = clock.nanos();
    Map<Work, Long> seen = new HashMap<>();
    Map<Work, Long> suspects = new LinkedHashMap<>();
    for (GroupReplica replica : replicas) {
      long group = replica.member().group().id();
      boolean leads = replica.member().leads();
      for (var prepared : replica.machine().preparedBefore(Long.MAX_VALUE).entrySet()) {
        Work lock = new Work(group, prepared.getKey());
        long since = seenNanos.getOrDefault(lock, now);
        seen.put(lock, since);
        if (leads && now - since >= OVERDUE.toNanos()) {
          begin(lock, () -> resolve(lock, prepared.getValue()));
        } else if (leads && now - since >= SUSPECT.toNanos() && !inFlight.contains(lock)) {
          suspects.put(lock, prepared.getValue());
        }
      }
      if (leads) {
        long forgetting = replica.replica().now() - HybridLogicalClock.at(FORGETTING.toMillis());
        replica
            .machine()
            .decidedBefore(forgetting)
            .forEach((id, what) -> begin(new Work(group, id), () -> tell(group, id, what)));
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
    var unused =
        orphans.thenAccept(
            ids ->
                deciders.forEach(
                    (lock, decider) -> {
                      if (ids.contains(lock.id())) {
                        begin(lock, () -> resolve(lock, decider));
                      }
                    }));
  }

  private void begin(Work work, Supplier<CompletableFuture<?>> task) {
    if (inFlight.size() >= AT_ONCE || !inFlight.add(work)) {
      return;
    }
    var unused =
        CompletableFuture.completedFuture(work)
            .thenCompose(its -> task.get())
            .whenComplete(
                (done, failure) -> {
                  inFlight.remove(work);
                  if (failure != null) {
                    LOG.log(System.Logger.Level.DEBUG, work + " is resolved later", failure);
                  }
                });
  }

  private CompletableFuture<?> resolve(Work lock, long decider) {
    return submit(decider, new Command.Abort(lock.id()))
        .thenCompose(
            answer -> {
              long time = answer.result() instanceof Result.Decided decided ? decided.time() : 0;
              return submit(lock.group(), new Command.Resolve(lock.id(), time));
            });
  }

  private CompletableFuture<?> tell(long group, TransactionId id, Decision decision) {
    return CompletableFuture.allOf(
            decision.others().stream()
                .map(other -> submit(other, new Command.Resolve(id, decision.time())))
                .toArray(CompletableFuture[]::new))
        .thenCompose(told -> submit(group, new Command.Forget(id)));
  }

  private CompletableFuture<Applied> submit(long group, Command command) {
    return shards.apply(group).submit(Submission.of(command), clock.nanos() + ANSWER.toNanos());
  }
}
