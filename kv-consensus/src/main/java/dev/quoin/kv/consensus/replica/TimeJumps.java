package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends forward jumps of a group's time through its log as {@link Command.Advance}, which extends
 * leases by the jump. The time jumps when the cluster's clocks are set forward, and when a
 * transaction or a backup brings the group up to another. Does nothing until the first {@link
 * #tick}, which is for one thread; the rest is thread-safe.
 */
final class TimeJumps {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Proposals proposals;
  private final HybridLogicalClock stamps;
  private final Clock clock;

  private volatile boolean isActive;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  TimeJumps(Proposals proposals, HybridLogicalClock stamps, Clock clock) {
    this.proposals = proposals;
    this.stamps = stamps;
    this.clock = clock;
  }

  /** A follower's time jumps when it applies the leader's command. A failed one is repeated. */
  void tick(boolean isLeader) {
    isActive = true;
    long to = stamps.holdBackJumps();
    if (to != 0 && isLeader && inFlight.isDone()) {
      inFlight = advance(to, clock.nanos() + TIMEOUT.toNanos());
    }
  }

  /** Returns whether a hybrid time must be reached through the log. */
  boolean isJump(long time) {
    return isActive && time != 0 && HybridLogicalClock.isJump(stamps.now(), time);
  }

  /** Submits the jump that a command would cause, so that it is applied before the command. */
  void prepareFor(Command command, long deadlineNanos) {
    if (!(command instanceof Command.Advance) && isJump(command.notBefore())) {
      var unused = advance(command.notBefore(), deadlineNanos);
    }
  }

  private CompletableFuture<Applied> advance(long time, long deadlineNanos) {
    return proposals.submit(Submission.of(new Command.Advance(time)), deadlineNanos);
  }
}
