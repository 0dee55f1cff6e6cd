package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Has a group's leader log its time, so that the expiries up to then take effect. Thread-safe. */
final class LoggedTime {
  /** A command without an effect that all releases know. Its log entry carries the time. */
  private static final Submission NO_OP = Submission.of(new Command.ExpireSessions(0));

  /** After this time, a read should look for another leader. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A request to the leader, and this replica's time when it was sent. */
  private record Round(long sentMillis, CompletableFuture<Long> applied) {}

  private final GroupParts parts;
  private final GroupMember member;
  private final Replica replica;
  private volatile Round last = new Round(0, CompletableFuture.completedFuture(0L));

  LoggedTime(GroupParts parts, GroupMember member, Replica replica) {
    this.parts = parts;
    this.member = member;
    this.replica = replica;
  }

  /**
   * Completes once this replica has applied an entry that the leader stamped after this replica's
   * clock reached {@code millis}. The leader's clock may be behind. Fails with UNAVAILABLE.
   */
  CompletableFuture<Long> reach(long millis) {
    Round round = last;
    if (round.applied().isDone() || round.sentMillis() < millis) {
      round = new Round(HybridLogicalClock.millis(replica.now()), begin());
      last = round;
    }
    return round.applied();
  }

  /** Like {@link #reach}, but never fails, and leaves half of the time until a deadline. */
  CompletableFuture<Long> tryToReach(long millis, long deadlineNanos) {
    CompletableFuture<Long> ended = reach(millis).exceptionally(noLeader -> 0L);
    long nanos = Math.max(0, deadlineNanos - parts.platform().clock().nanos()) / 2;
    if (nanos < TIMEOUT.toNanos()) {
      var _ =
          parts.platform().scheduler().schedule(() -> ended.complete(0L), Duration.ofNanos(nanos));
    }
    return ended;
  }

  private CompletableFuture<Long> begin() {
    long deadline = parts.platform().clock().nanos() + TIMEOUT.toNanos();
    return submit(deadline)
        .thenCompose(applied -> replica.sequential(applied.index(), deadline))
        .exceptionally(failure -> {
          Throwable why = Futures.unwrap(failure);
          if (why instanceof KvException known && known.code() == ErrorCode.NO_SPACE) {
            // Reads continue while the log is full, and expiries wait like other writes.
            return replica.appliedIndex();
          }
          throw KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "group %s cannot confirm that an entry has expired: %s"
                  .formatted(member.id(), why.getMessage()),
              why);
        });
  }

  private CompletableFuture<Applied> submit(long deadlineNanos) {
    NodeId leader = member.leader();
    // A replica that knows no leader rejects the command itself.
    return leader == null || leader.equals(member.self())
        ? replica.submit(NO_OP, deadlineNanos)
        : parts.peers().submit(leader.name(), member.id(), NO_OP, deadlineNanos);
  }
}
