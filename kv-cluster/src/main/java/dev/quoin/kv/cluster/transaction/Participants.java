package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.ClusterData;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Sends a coordinator's commands to the groups of its transactions. Thread-safe. */
final class Participants {
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);

  /** The number of decision records to delete in one batch. */
  private static final int FORGET_BATCH_SIZE = 16;

  private record Resolved(long decider, TransactionId id) {}

  private final ClusterData cluster;
  private final Clock clock;

  /** Committed transactions that all participants have resolved. */
  private final Queue<Resolved> resolved = new ConcurrentLinkedQueue<>();

  Participants(ClusterData cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  CompletableFuture<Applied> send(long group, Submission submission, long deadlineNanos) {
    try {
      return cluster.shard(group).submit(submission, deadlineNanos);
    } catch (KvException e) {
      // A recovery or the end of a split has removed the group since the transaction began.
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Sends a command for which no caller waits. If it is lost, the groups do without it. */
  CompletableFuture<Applied> cleanUp(long group, Command command) {
    return send(group, Submission.of(command), clock.nanos() + CLEANUP_TIMEOUT.toNanos());
  }

  /**
   * Queues the deletion of a decision record that no participant needs any more. Deletions are sent
   * in batches, so that they can share a log entry. The decider itself deletes any that are never
   * sent.
   */
  void forget(long decider, TransactionId id) {
    resolved.add(new Resolved(decider, id));
    if (resolved.size() < FORGET_BATCH_SIZE) {
      return;
    }
    for (Resolved next = resolved.poll(); next != null; next = resolved.poll()) {
      var _ = cleanUp(next.decider(), new Command.Forget(next.id()));
    }
  }
}
