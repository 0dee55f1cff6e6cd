package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.HostedGroups;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the entries of keyspaces that are above their capacity. The leader of each group runs an
 * {@link Evictor} on the group's share, and deletes the victims through the log. A new leader, and
 * each child of a split, starts by measuring. {@link #tick} must not be called concurrently.
 *
 * <p>This node's copy of the catalog can be out of date, as after a restart or behind a cut link.
 * It may still have a capacity that a client has removed or raised, and the entries that the client
 * has written since would count as excess. A round therefore chooses its victims, then refreshes
 * the copy, and deletes them only if the capacity still applies.
 */
final class CapacityKeeper {
  private static final System.Logger LOG = System.getLogger(CapacityKeeper.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** The most steps whose victims share one round of replication. */
  private static final int STEPS_PER_ROUND = 32;

  /** The number of victims that ends a round. Writers rarely add as many entries during one. */
  private static final int VICTIMS_PER_ROUND = 16_000;

  /** The size of the victims' keys that ends a round, which holds them in memory. */
  private static final int KEY_BYTES_PER_ROUND = 8 << 20;

  private final Remote remote;
  private final Clock clock;
  private final HostedGroups groups;

  /** The evictors whose rounds are in flight, or that wait for a retry. */
  private final Set<Evictor> busy = ConcurrentHashMap.newKeySet();

  /** By keyspace number. A log stays until its keyspace is dropped. */
  private final Map<Integer, EvictionLog> logs = new ConcurrentHashMap<>();

  private long loggedEpoch;

  CapacityKeeper(Remote remote, HostedGroups groups) {
    this.remote = remote;
    this.clock = remote.platform().clock();
    this.groups = groups;
  }

  List<EvictionLog.Summary> summaries() {
    return EvictionLog.summarize(logs.values().stream());
  }

  private void updateLogs(CatalogState state) {
    Set<Integer> existing = new HashSet<>();
    for (KeyspaceDefinition keyspace : state.definitions()) {
      KeyspaceRoute route = keyspace.route();
      existing.add(route.number());
      logs.computeIfAbsent(route.number(), number -> new EvictionLog(route.name()))
          .capacity(keyspace.capacity());
    }
    logs.keySet().retainAll(existing);
  }

  void tick(CatalogState state) {
    if (state.epoch() != loggedEpoch) {
      loggedEpoch = state.epoch();
      updateLogs(state);
    }

    for (GroupReplica replica : groups.all()) {
      KeyspaceStateMachine machine = replica.machine();
      if (state.capacities().isEmpty() && machine.evictors().isEmpty()) {
        continue;
      }
      Map<Integer, Evictor> evictors = new TreeMap<>();
      if (replica.member().leads() && machine.isServing()) {
        shares(state, replica.member().id())
            .forEach(
                (keyspace, share) -> evictors.put(keyspace, evictor(machine, keyspace, share)));
      }
      machine.evictors(evictors);
      evictors.forEach(
          (keyspace, evictor) -> new Round(replica, machine, keyspace, evictor).startIfDue());
    }
  }

  private Evictor evictor(KeyspaceStateMachine machine, int keyspace, Capacity share) {
    Evictor known = machine.evictors().get(keyspace);
    return known != null && known.capacity().equals(share)
        ? known
        : new Evictor(share, Evictor.Size.UNKNOWN, clock);
  }

  /** Returns a group's share of each capacity in its pool, by keyspace number. */
  private static Map<Integer, Capacity> shares(CatalogState state, long group) {
    Map<Integer, Capacity> shares = new HashMap<>();
    for (KeyspaceRoute keyspace : state.keyspaces().values()) {
      Capacity whole = state.capacities().get(keyspace.number());
      if (whole == null) {
        continue;
      }
      List<Long> shards = Objects.requireNonNull(state.pools().get(keyspace.pool())).groups();
      if (shards.contains(group)) {
        int parts = keyspace.rule() instanceof RouteRule.Single ? 1 : shards.size();
        shares.put(
            keyspace.number(),
            new Capacity((whole.entries() - 1) / parts + 1, (whole.bytes() - 1) / parts + 1));
      }
    }
    return shares;
  }

  /**
   * Some steps of an evictor and the deletion of their victims. The next round follows directly.
   */
  private final class Round {
    private final GroupReplica replica;
    private final KeyspaceStateMachine machine;
    private final int keyspace;
    private final Evictor evictor;

    Round(GroupReplica replica, KeyspaceStateMachine machine, int keyspace, Evictor evictor) {
      this.replica = replica;
      this.machine = machine;
      this.keyspace = keyspace;
      this.evictor = evictor;
    }

    /**
     * Does not wait for a tick, because a capacity that has been removed must evict nothing more.
     */
    private boolean isCurrent() {
      return replica.member().leads()
          && evictor.equals(machine.evictors().get(keyspace))
          && evictor
              .capacity()
              .equals(shares(remote.view().state(), replica.member().id()).get(keyspace));
    }

    void startIfDue() {
      if (evictor.isDue() && isCurrent() && busy.add(evictor)) {
        var _ =
            CompletableFuture.completedFuture(this)
                .thenComposeAsync(Round::run, remote.executor())
                .whenComplete((isComplete, failure) -> {
                  if (failure == null && isComplete) {
                    busy.remove(evictor);
                    startIfDue();
                  } else {
                    retryLater(failure == null ? null : Futures.unwrap(failure));
                  }
                });
      }
    }

    /** Returns whether every victim was deleted or had changed. */
    private CompletableFuture<Boolean> run() {
      List<Evictor.Victim> victims = new ArrayList<>();
      int steps = 0;
      long keyBytes = 0;
      do {
        for (Evictor.Victim victim :
            machine.findVictims(evictor, keyspace, replica.replica().now())) {
          victims.add(victim);
          keyBytes += victim.key().length();
        }
      } while (evictor.isInPass()
          && ++steps < STEPS_PER_ROUND
          && victims.size() < VICTIMS_PER_ROUND
          && keyBytes < KEY_BYTES_PER_ROUND);
      if (victims.isEmpty()) {
        return CompletableFuture.completedFuture(isCurrent());
      }
      return remote
          .catalog()
          .catchUp(remote.deadline())
          .thenComposeAsync(current -> delete(victims), remote.executor());
    }

    private CompletableFuture<Boolean> delete(List<Evictor.Victim> victims) {
      CompletableFuture<Boolean> all = CompletableFuture.completedFuture(isCurrent());
      long deadline = clock.nanos() + TIMEOUT.toNanos();
      int size = ExpirySweep.RECORDS_PER_COMMAND;
      for (int from = 0; from < victims.size() && isCurrent(); from += size) {
        Command evict =
            new Command.Evict(
                keyspace, victims.subList(from, Math.min(victims.size(), from + size)));
        all =
            all.thenCombine(
                replica
                    .submit(Submission.of(evict), deadline)
                    .thenApply(applied -> count(applied.result())),
                Boolean::logicalAnd);
      }
      return all;
    }

    /** Counts the deleted victims, and returns whether none is left. */
    private boolean count(Result result) {
      if (!(result instanceof Result.Deleted deleted)) {
        return false;
      }
      EvictionLog log = logs.get(keyspace);
      if (log != null) {
        log.evicted(deleted.count(), clock.nanos());
      }
      return !deleted.more();
    }

    private void retryLater(@Nullable Throwable failure) {
      evictor.forget();
      if (failure != null) {
        // Elections, splits, snapshots and shutdown all interrupt a round.
        boolean isExpected =
            !isCurrent()
                || (failure instanceof KvException e
                    && (e.code() == ErrorCode.CLOSED || e.code() == ErrorCode.UNAVAILABLE));
        LOG.log(
            isExpected ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
            "failed to evict entries; will retry",
            failure);
      }
      remote.platform().scheduler().schedule(() -> busy.remove(evictor), RETRY_DELAY);
    }
  }
}
