package dev.quoin.kv.cluster.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's copy of the catalog up to date: it commits a command that changes nothing, and
 * waits until the copy has reached that command. Callers that arrive during such a round share the
 * next one. Thread-safe.
 *
 * <p>A copy can lag, as after a restart or behind a cut link, so it must decide nothing that cannot
 * be undone. Where nothing else makes a decision safe, the node first <em>catches up</em> through
 * this barrier. If it cannot, the decision is not made. The node catches up:
 *
 * <ul>
 *   <li>before it reports a keyspace as absent to a read, a watch or a snapshot. For a write, the
 *       catalog itself refuses a second creation.
 *   <li>before a sequential read or a watch whose client has seen a split that this node has not,
 *       because it would otherwise read a parent's replica that has not applied its seal.
 *   <li>before it lists the keyspaces for {@code Kv.keyspaces} or {@code FLUSHALL}.
 *   <li>before it routes a call again that may have met a dropped keyspace.
 *   <li>before each round of evictions, because a client may have removed the capacity and then
 *       written more.
 *   <li>before it reports that the cluster lacks a feature, because clients remember the answer.
 *   <li>for each layout that it exports, which decides the keyspaces of a backup.
 *   <li>before an operator's commands for maintenance, recoveries, quotas and capacities.
 * </ul>
 *
 * <p>An old copy does no harm to these decisions:
 *
 * <ul>
 *   <li><b>Which keyspace a name stands for.</b> A replica rejects a dropped keyspace.
 *   <li><b>Which shard has a key.</b> The parents of a split are sealed before their children
 *       serve. For a shard that was recovered, the operator stops the old replicas.
 *   <li><b>Which node leads a shard, or has a replica.</b> That is only a hint. Raft decides who
 *       may commit.
 *   <li><b>To purge a keyspace.</b> A drop is final, and a number that is newer than the copy does
 *       not count as dropped.
 *   <li><b>To reject a write for its quota.</b> The rejection changes nothing. A write that is
 *       admitted by mistake adds to the excess that a quota allows.
 *   <li><b>To use a feature.</b> The feature level never falls.
 *   <li><b>To delete a replica after a move, a split or a recovery.</b> The end of a membership is
 *       final, and the successors must report that they serve ({@code Disposal}). An eventual
 *       replica hands its writes over first.
 *   <li><b>To start a move or a split, to mark a node as lost, or to accept an operator's
 *       command.</b> These are catalog commands, which the catalog validates against its current
 *       state.
 *   <li><b>To take a step of a move or a split.</b> A member carries the number of its move, and a
 *       step that of its attempt, so a late one cannot be taken for the current one.
 *   <li><b>Which replicas of an eventual shard form a quorum.</b> A call carries the epoch of its
 *       members, and a replica rejects one whose members are out of date.
 *   <li><b>What the console, {@code INFO}, {@code kv keyspace list} and {@code kv status} show.</b>
 *       Nothing depends on it. A change returns once the running nodes have applied it, or after a
 *       short wait.
 * </ul>
 */
final class CatalogBarrier {
  /** A round serves callers with any deadline, so it has one of its own. */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(5);

  private final CatalogClient catalog;
  private final CatalogView view;
  private final Platform platform;

  @GuardedBy("this")
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> next;

  CatalogBarrier(CatalogClient catalog, CatalogView view, Platform platform) {
    this.catalog = catalog;
    this.view = view;
    this.platform = platform;
  }

  /** Completes once the copy has all changes committed so far, or fails at the deadline. */
  CompletableFuture<Void> pass(long deadlineNanos) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - platform.clock().nanos()));
    Scheduler.Cancellable timer =
        platform.scheduler().schedule(() -> passed.completeExceptionally(timedOut()), left);
    var _ = passed.whenComplete((done, failure) -> timer.cancel());
    awaitRound(passed);
    return passed;
  }

  private void awaitRound(CompletableFuture<Void> passed) {
    var _ =
        nextRound()
            .whenComplete((done, failure) -> {
              if (failure == null) {
                passed.complete(null);
              } else if (!(failure instanceof KvException why
                  && why.code() == ErrorCode.DEADLINE_EXCEEDED)) {
                passed.completeExceptionally(failure);
              } else if (!passed.isDone()) {
                awaitRound(passed);
              }
            });
  }

  private CompletableFuture<Void> nextRound() {
    CompletableFuture<Void> created;
    CompletableFuture<?> earlier;
    synchronized (this) {
      if (next != null) {
        return next;
      }
      created = new CompletableFuture<>();
      next = created;
      earlier = inFlight;
    }
    var _ = earlier.whenComplete((done, failure) -> begin(created));
    return created;
  }

  private void begin(CompletableFuture<Void> round) {
    synchronized (this) {
      inFlight = round;
      next = null;
    }
    long deadlineNanos = platform.clock().nanos() + ROUND_TIMEOUT.toNanos();
    var _ =
        CompletableFuture.completedFuture(view.state().featureLevel())
            .thenCompose(
                level -> catalog.change(new CatalogCommand.RaiseFeatureLevel(level), deadlineNanos))
            .whenComplete((accepted, failure) -> {
              if (failure != null) {
                round.completeExceptionally(Futures.unwrap(failure));
              } else if (view.state().epoch() < accepted.epoch()) {
                round.completeExceptionally(timedOut());
              } else {
                round.complete(null);
              }
            });
  }

  private static KvException timedOut() {
    return KvException.notApplied(
        ErrorCode.DEADLINE_EXCEEDED,
        "the deadline passed while this node was bringing its copy of the catalog up to date");
  }
}
