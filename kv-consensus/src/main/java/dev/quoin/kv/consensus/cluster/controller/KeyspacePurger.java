package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Scan;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.hosting.HostedGroups;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the entries of dropped keyspaces. Each group's leader deletes them through the log in
 * small batches, so that client writes are not delayed. Not thread-safe.
 */
final class KeyspacePurger {
  private static final int BATCH_ENTRIES = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Clock clock;
  private final HostedGroups groups;

  /** For each group, the dropped keyspaces found empty since this node became its leader. */
  private final Map<Long, Set<Integer>> empty = new HashMap<>();

  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  KeyspacePurger(Clock clock, HostedGroups groups) {
    this.clock = clock;
    this.groups = groups;
  }

  /** Starts the next batch unless one is in flight. */
  void tick(CatalogState state) {
    if (!inFlight.isDone()) {
      return;
    }
    for (GroupReplica replica : groups.all()) {
      long group = replica.member().group().id();
      if (!replica.member().leads() || !replica.machine().isServing()) {
        empty.remove(group);
        continue;
      }
      Set<Integer> done = empty.computeIfAbsent(group, number -> new HashSet<>());
      for (int keyspace = 1; keyspace <= state.lastKeyspace(); keyspace++) {
        if (!done.contains(keyspace) && state.isDropped(keyspace)) {
          inFlight = purgeBatch(replica, keyspace, state, done).exceptionally(failure -> false);
          return;
        }
      }
    }
  }

  private CompletableFuture<Boolean> purgeBatch(
      GroupReplica replica, int keyspace, CatalogState state, Set<Integer> done) {
    long deadline = clock.nanos() + TIMEOUT.toNanos();
    Query first = new Query.ReadPage(keyspace, Scan.all().limit(1).keysOnly());
    return replica
        .read(first, Consistency.EVENTUAL, 0, deadline)
        .thenCompose(
            reading -> {
              if (((Response.Page) reading.response()).entries().isEmpty()) {
                return CompletableFuture.completedFuture(done.add(keyspace));
              }
              Command.Purge purge = new Command.Purge(keyspace, BATCH_ENTRIES);
              Command delete =
                  state.featureLevel() >= Feature.POINT_IN_TIME.level() ? purge : purge.removal();
              return replica.submit(Submission.of(delete), deadline).thenApply(applied -> true);
            });
  }
}
