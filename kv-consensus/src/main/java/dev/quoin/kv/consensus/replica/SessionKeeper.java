package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits a group's client sessions. The leader proposes a command that expires idle sessions, or
 * the least recently used ones when there are too many, so every replica removes the same sessions
 * at the same index regardless of its clock. At the limit, new sessions are rejected until that
 * command is applied. Thread-safe.
 */
final class SessionKeeper {
  /** The number of checks for idle sessions per idle timeout. */
  private static final int CHECKS_PER_TIMEOUT = 10;

  /** When only 1/16 of the session limit is left, that many of the oldest sessions are evicted. */
  private static final int EVICTION_DIVISOR = 16;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Proposals proposals;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final ReplicaOptions options;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long checkedAtNanos;

  SessionKeeper(
      Proposals proposals, HybridLogicalClock hybridClock, Clock clock, ReplicaOptions options) {
    this.proposals = proposals;
    this.hybridClock = hybridClock;
    this.clock = clock;
    this.options = options;
    this.checkedAtNanos = clock.nanos();
  }

  /** Returns the failure for a session registration that exceeds the limit, otherwise null. */
  @Nullable KvException refusal(Submission submission, KeyspaceStateMachine machine) {
    if (!(submission.command() instanceof Command.RegisterSession)) {
      return null;
    }
    int present = machine.sessions();
    int spare = options.sessions() / EVICTION_DIVISOR;
    if (present >= options.sessions() - spare && inFlight.compareAndSet(false, true)) {
      expireIdle(machine.sessionsIdleSince(Math.max(1, spare)), more -> {});
    }
    return present < options.sessions()
        ? null
        : KvException.notApplied(
            ErrorCode.OVERLOADED,
            "the shard has too many sessions (%s, limit: %s); retry shortly"
                .formatted(present, options.sessions()));
  }

  /** Expires idle sessions if a check is due. Call it regularly on the leader. */
  void tick(KeyspaceStateMachine machine) {
    long now = clock.nanos();
    if (now - checkedAtNanos < options.sessionIdle().toNanos() / CHECKS_PER_TIMEOUT
        || !inFlight.compareAndSet(false, true)) {
      return;
    }
    long idleSince = hybridClock.now() - HybridLogicalClock.at(options.sessionIdle().toMillis());
    if (!machine.hasSessionsIdleSince(idleSince)) {
      checkedAtNanos = now;
      inFlight.set(false);
      return;
    }
    expireIdle(
        idleSince,
        more -> {
          if (!more) {
            checkedAtNanos = now;
          }
        });
  }

  /** Proposes expiring idle sessions, and reports to the callback whether more remain. */
  @SuppressWarnings("FutureReturnValueIgnored") // the callback does not throw
  private void expireIdle(long idleSince, Consumer<Boolean> ended) {
    Submission expire = Submission.of(new Command.ExpireSessions(idleSince));
    proposals
        .submit(expire, clock.nanos() + TIMEOUT.toNanos())
        .whenComplete(
            (applied, failure) -> {
              ended.accept(
                  applied != null
                      && applied.result() instanceof Result.Deleted deleted
                      && deleted.more());
              inFlight.set(false);
            });
  }
}
