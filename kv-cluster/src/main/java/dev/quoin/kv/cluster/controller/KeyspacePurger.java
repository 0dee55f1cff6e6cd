package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.HostedGroups;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the entries of dropped keyspaces. Each group's leader deletes them through the log in
 * small batches, so that client writes are not delayed, and each replica removes a table once it is
 * empty. Not thread-safe.
 */
final class KeyspacePurger {
  private static final int BATCH_ENTRIES = 1_000;
  private static final int KEYSPACES_PER_ROUND = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Clock clock;
  private final HostedGroups groups;

  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  KeyspacePurger(Clock clock, HostedGroups groups) {
    this.clock = clock;
    this.groups = groups;
  }

  /** Starts the next round of batches unless one is in flight. */
  void tick(CatalogState state) {
    if (!inFlight.isDone() || state.lastKeyspace() == state.keyspaces().size()) {
      return;
    }
    Set<Integer> live = new HashSet<>();
    state.keyspaces().values().forEach(keyspace -> live.add(keyspace.number()));
    List<CompletableFuture<?>> batches = new ArrayList<>();
    for (GroupReplica replica : groups.all()) {
      List<Integer> dropped =
          replica
              .machine()
              .releaseTables(keyspace -> !live.contains(keyspace) && state.isDropped(keyspace));

      if (replica.member().leads() && replica.machine().isServing()) {
        dropped.stream()
            .limit(KEYSPACES_PER_ROUND - batches.size())
            .forEach(keyspace -> batches.add(purge(replica, keyspace)));
      }
    }
    inFlight = CompletableFuture.allOf(batches.toArray(CompletableFuture<?>[]::new));
  }

  /** A batch that fails is repeated in a later round. */
  private CompletableFuture<?> purge(GroupReplica replica, int keyspace) {
    Command delete = new Command.Purge(keyspace, BATCH_ENTRIES, true);
    // The group would reject a range deletion in a dropped keyspace.
    return replica.replica().submit(Submission.of(delete), clock.nanos() + TIMEOUT.toNanos());
  }
}
