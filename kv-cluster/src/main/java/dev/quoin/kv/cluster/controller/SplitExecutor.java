package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.space.Admission;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the splits in the catalog while this node leads it. {@link #tick} must not be called
 * concurrently; {@link #describe} is thread-safe.
 */
final class SplitExecutor {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Lets the requests through that a failed cutover has held back. */
  private static final Duration CUTOVER_PAUSE = Duration.ofSeconds(2);

  /** How long a split waits for a node that is short of room, which compaction may yet free. */
  private static final Duration SHORTAGE_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_CALLS = 64;
  private static final System.Logger LOG = System.getLogger(SplitExecutor.class.getName());

  /** Longer than a burst of writes or an election, which a split rides out by itself. */
  private static final Duration MIN_OVERDUE = Duration.ofSeconds(30);

  private static final String OVERDUE =
      "is overdue. If its nodes are healthy, it is not keeping up with the writes; slow them down, or cancel it";

  private final Remote remote;
  private final Duration retention;
  private final Admission admission;
  private final Map<Long, Progress> byFirstChild = new ConcurrentHashMap<>();

  /** This node's in-memory state for one split. */
  private static final class Progress {
    CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    volatile long nextStepNanos;
    volatile long nextCutoverNanos;
    volatile @Nullable SplitAttempt attempt;
    volatile boolean isActive;
    boolean isRetained;
    long hadRoomAtNanos;
    CompletableFuture<?> yielding = CompletableFuture.completedFuture(null);

    /** When this node began to copy, and when its scan last got further. */
    long beganNanos;

    long advancedNanos;
    long scannedBytes;
    volatile boolean isOverdue;

    /** Why the last step failed, or empty. */
    volatile String failure = "";

    Progress(long nowNanos) {
      this.nextStepNanos = nowNanos;
      this.nextCutoverNanos = nowNanos;
      this.hadRoomAtNanos = nowNanos;
      this.beganNanos = nowNanos;
      this.advancedNanos = nowNanos;
    }
  }

  SplitExecutor(Remote remote, Duration retention, Admission admission) {
    this.admission = admission;
    this.remote = remote;
    this.retention = retention;
  }

  void tick(CatalogState state, boolean leadsCatalog) {
    if (byFirstChild.isEmpty() && !state.lineage().isChanging()) {
      return;
    }
    List<Split> open =
        state.lineage().splits().stream()
            .filter(split ->
                split.stage() == Split.Stage.RETAINED
                    || (leadsCatalog && split.stage() != Split.Stage.DONE))
            .toList();
    byFirstChild.keySet().retainAll(open.stream().map(Split::firstChild).toList());
    for (Split split : open) {
      Progress progress =
          byFirstChild.computeIfAbsent(split.firstChild(), number -> new Progress(remote.nanos()));
      // Every node times the retention, so that a new leader does not start it again.
      if (split.stage() == Split.Stage.RETAINED && progress.step.isDone() && !progress.isRetained) {
        progress.isRetained = true;
        progress.nextStepNanos = remote.nanos() + retention.toNanos();
      }
      checkProgress(split, progress, leadsCatalog);
      if (leadsCatalog && progress.yielding.isDone()) {
        giveWayIfShort(state, split, progress);
      }
      if (leadsCatalog && progress.step.isDone() && remote.nanos() - progress.nextStepNanos >= 0) {
        progress.step =
            step(split, progress).whenComplete((done, failure) -> ended(split, progress, failure));
      }
    }
  }

  /**
   * Warns if the copy has only followed writes, or retried, for longer than its scan had taken. It
   * continues, and ends once the writes slow down.
   */
  private void checkProgress(Split split, Progress progress, boolean leadsCatalog) {
    long now = remote.nanos();
    SplitAttempt attempt = progress.attempt;
    if (!leadsCatalog || split.stage() != Split.Stage.COPYING || attempt == null) {
      progress.beganNanos = now;
      progress.advancedNanos = now;
      progress.isOverdue = false;
    } else if (!attempt.hasScanned() && attempt.copiedBytes() > progress.scannedBytes) {
      progress.scannedBytes = attempt.copiedBytes();
      progress.advancedNanos = now;
      progress.isOverdue = false;
    } else if (!progress.isOverdue
        && now - progress.advancedNanos
            > Math.max(MIN_OVERDUE.toNanos(), progress.advancedNanos - progress.beganNanos)) {
      progress.isOverdue = true;
      LOG.log(System.Logger.Level.WARNING, "the split of pool {0} {1}", split.pool(), OVERDUE);
    }
  }

  /**
   * Removes the second copy of the pool if a node is short of room for clients: the children while
   * they are being filled, or the parents that are kept only for their change history. Until then,
   * admission pauses the copy. A disk that another program has filled would gain little from this.
   */
  private void giveWayIfShort(CatalogState state, Split split, Progress progress) {
    boolean isCopying = split.stage() == Split.Stage.COPYING;
    List<Long> copies = isCopying ? split.children() : split.parents();
    Map<String, Fullness> lacking = admission.reports();
    lacking
        .values()
        .removeIf(node -> node.allows(Priority.BACKGROUND) || node.disk().isExhausted());
    lacking.keySet().removeIf(node -> !holdsAny(state, node, copies));
    if (lacking.isEmpty()) {
      progress.hadRoomAtNanos = remote.nanos();
    } else if (split.stage() == Split.Stage.RETAINED) {
      progress.nextStepNanos = remote.nanos();
    } else if (isCopying
        && (remote.nanos() - progress.hadRoomAtNanos >= SHORTAGE_TIMEOUT.toNanos()
            || lacking.values().stream().anyMatch(node -> !node.allows(Priority.DATA)))) {
      progress.yielding =
          remote
              .change(new CancelSplit(split.pool()))
              .thenRun(() ->
                  LOG.log(
                      System.Logger.Level.WARNING,
                      "cancelled the split of pool {0}, because memory or disk space ran short on {1}; make room or add nodes, and split again",
                      split.pool(),
                      String.join(", ", lacking.keySet())));
    }
  }

  private static boolean holdsAny(CatalogState state, String node, List<Long> groups) {
    return groups.stream()
        .map(state.groups()::get)
        .filter(Objects::nonNull)
        .flatMap(group -> group.replicas().stream())
        .anyMatch(id -> new NodeId(id).name().equals(node));
  }

  private CompletableFuture<?> step(Split split, Progress progress) {
    return switch (split.stage()) {
      case COPYING ->
          remote
              .change(new RenewSplit(split.firstChild()))
              .thenCompose(renewed -> {
                SplitAttempt attempt = new SplitAttempt(remote, split, renewed.number());
                progress.attempt = attempt;
                // Requests are waiting, so activate the children without waiting for a tick.
                return attempt
                    .run(progress.nextCutoverNanos)
                    .thenCompose(done -> activate(split, renewed.number(), progress));
              });
      case CANCELLING ->
          forAll(split.parents(), parent -> setRole(parent, split.attempt(), ShardRole.SERVING))
              .thenCompose(done -> remote.change(new EndSplit(split.firstChild(), split.stage())));
      case RETAINED -> remote.change(new EndSplit(split.firstChild(), split.stage()));
      default ->
          progress.isActive
              ? awaitOutcomes(split, progress)
              : activate(split, split.attempt(), progress);
    };
  }

  private CompletableFuture<?> activate(Split split, long attempt, Progress progress) {
    // A child that refuses is active already, and has begun a split of its own.
    return forAll(
            split.children(),
            child ->
                remote
                    .shards()
                    .apply(child)
                    .submit(
                        Submission.of(new Command.SetRole(attempt, ShardRole.SERVING)),
                        remote.deadline()))
        .thenRun(() -> progress.isActive = true);
  }

  /** Ends the stage once no parent has the outcome of a transaction left to pass on. */
  private CompletableFuture<?> awaitOutcomes(Split split, Progress progress) {
    progress.nextStepNanos = remote.nanos() + PAUSE.toNanos();
    AtomicLong unfinished = new AtomicLong();
    return forAll(
            split.parents(),
            parent ->
                setRole(parent, split.attempt(), ShardRole.SEALED)
                    .thenAccept(applied -> unfinished.addAndGet(SplitAttempt.unfinished(applied))))
        .thenCompose(done ->
            unfinished.get() > 0
                ? CompletableFuture.completedFuture(null)
                : remote.change(new EndSplit(split.firstChild(), split.stage())));
  }

  private CompletableFuture<Applied> setRole(long group, long attempt, ShardRole role) {
    return remote.submit(group, new Command.SetRole(attempt, role), remote.deadline());
  }

  /** Runs a task for each group that still exists. A recovered group has left the split. */
  private CompletableFuture<Void> forAll(
      List<Long> groups, Function<Long, CompletableFuture<?>> task) {
    return AsyncLoops.forEach(
        groups.stream().filter(remote.view().state().groups()::containsKey).toList(),
        MAX_CALLS,
        remote.executor(),
        task);
  }

  private void ended(Split split, Progress progress, @Nullable Throwable failure) {
    progress.failure = failure == null ? "" : String.valueOf(Failure.of(failure).getMessage());
    if (failure != null) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "a step of the split of pool " + split.pool() + " failed and will be retried",
          failure);
      SplitAttempt attempt = progress.attempt;
      boolean isUrgent = attempt != null && attempt.isBlocking() && !progress.isActive;
      progress.nextCutoverNanos = remote.nanos() + (isUrgent ? CUTOVER_PAUSE.toNanos() : 0);
      progress.nextStepNanos = remote.nanos() + (isUrgent ? 0 : PAUSE.toNanos());
    }
  }

  /** Returns the progress of a split, or null if this node does not know it. */
  @Nullable String describe(Split split) {
    Progress progress = byFirstChild.get(split.firstChild());
    if (progress == null) {
      return null;
    }
    SplitAttempt attempt = progress.attempt;
    long copied = attempt == null ? 0 : attempt.copiedBytes();
    String stage =
        switch (split.stage()) {
          case COPYING ->
              "splitting into %s shards: %s"
                  .formatted(
                      split.children().size(),
                      attempt != null && attempt.hasScanned()
                          ? "copying the latest writes"
                          : "copied %s of about %s MiB"
                              .formatted(copied >> 20, Math.max(copied, split.bytes()) >> 20));
          case CANCELLING -> "cancelling its split";
          case RETIRING, RETAINED, DONE ->
              "was split into %s shards; groups %s are kept for a few minutes"
                  .formatted(split.children().size(), split.parents());
        };
    String status = progress.isOverdue ? stage + "; the split " + OVERDUE : stage;
    return progress.failure.isEmpty() ? status : status + "; retrying after: " + progress.failure;
  }
}
