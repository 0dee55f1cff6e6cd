package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends forward jumps of a group's time through its log as {@link Command.Advance}, which extends
 * leases by the size of the jump. Time jumps when the cluster's clocks are set forward, and when a
 * transaction or backup advances the group to another group's time. Inactive until the first {@link
 * #tick}. Thread-safe, but only one thread may call {@link #tick}.
 */
final class TimeJumps {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The largest step to another group's time that extends no lease. A group that follows a faster
   * clock stands still for up to a second between steps, so extending leases by those steps would
   * keep them forever. Every lease has a larger margin for clock skew.
   */
  private static final long MAX_STEP = HybridLogicalClock.at(1_250);

  private final Proposals proposals;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;

  private volatile boolean isActive;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  TimeJumps(Proposals proposals, HybridLogicalClock hybridClock, Clock clock) {
    this.proposals = proposals;
    this.hybridClock = hybridClock;
    this.clock = clock;
  }

  /** Proposes a pending time jump on the leader. Followers jump when they apply the command. */
  void tick(boolean isLeader) {
    isActive = true;
    long to = hybridClock.holdBackJumps();
    if (to != 0 && isLeader && inFlight.isDone()) {
      inFlight = advance(to, clock.nanos() + TIMEOUT.toNanos());
    }
  }

  /** Returns whether {@code time} is so far ahead that the jump must go through the log. */
  boolean isJump(long time) {
    return isActive && time != 0 && time - hybridClock.now() > MAX_STEP;
  }

  /** Submits the jump that a command would cause, so that it is applied before the command. */
  void prepareFor(Command command, long deadlineNanos) {
    if (!(command instanceof Command.Advance) && isJump(command.notBefore())) {
      var _ = advance(command.notBefore(), deadlineNanos);
    }
  }

  private CompletableFuture<Applied> advance(long time, long deadlineNanos) {
    return proposals.submit(Submission.of(new Command.Advance(time)), deadlineNanos);
  }
}
