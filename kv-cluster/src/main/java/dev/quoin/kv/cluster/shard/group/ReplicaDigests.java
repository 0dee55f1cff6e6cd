package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.cluster.shard.state.FrozenState.Digest;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The local replica's part in comparisons. Thread-safe and non-blocking. */
record ReplicaDigests(
    Platform platform,
    Replica replica,
    ReplicaDirectory directory,
    HealthMonitor monitor,
    BooleanSupplier mayDiscard)
    implements ComparedReplica {
  /** How long a request waits for its index, which an idle group may never reach. */
  private static final Duration REACH_TIMEOUT = Duration.ofSeconds(2);

  @Override
  public CompletableFuture<Reply> digest(Request request) {
    ReplicaHealth health = monitor.health();
    if (health != ReplicaHealth.HEALTHY) {
      return unavailable("the replica is " + health.text());
    } else if (request.index() == 0) {
      return CompletableFuture.completedFuture(new Reply(replica.committedIndex(), null));
    }
    return replica
        .freezeAt(request.index(), platform.clock().nanos() + REACH_TIMEOUT.toNanos())
        .thenApplyAsync(
            state -> {
              Digest digest = state.isEmpty() ? null : compute(state.get(), request);
              return new Reply(replica.committedIndex(), digest);
            },
            platform.scheduler()::execute);
  }

  private @Nullable Digest compute(FrozenState state, Request request) {
    try (state) {
      // Reading through the replica records any damage.
      return replica.read(machine -> state.digest(request.from()));
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return null; // a keyspace was dropped, and the caller tries a later index
    }
  }

  @Override
  public CompletableFuture<Provenance> provenance() {
    return CompletableFuture.supplyAsync(directory::provenance, platform.scheduler()::execute);
  }

  @Override
  public CompletableFuture<Void> record(Finding finding) {
    return CompletableFuture.runAsync(
        () -> directory.record(finding.engine(), finding.isConfirmed()),
        platform.scheduler()::execute);
  }

  @Override
  public CompletableFuture<Void> rebuild() {
    if (!mayDiscard.getAsBoolean()) {
      return unavailable("the other replicas are no healthy majority");
    }
    var _ = replica.abandon(ReplicaDirectory.difference(), this::mark);
    return CompletableFuture.completedFuture(null);
  }

  private void mark() {
    try {
      directory.markAsDiffering();
    } catch (IOException e) {
      System.getLogger(ReplicaDigests.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot record that a replica differs; do not restart this node until it is rebuilt",
              e);
    }
  }

  private static <T> CompletableFuture<T> unavailable(String why) {
    return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, why));
  }
}
