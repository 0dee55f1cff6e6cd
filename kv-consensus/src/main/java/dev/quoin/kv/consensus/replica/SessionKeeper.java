package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Result;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What bounds the sessions of a group, at its leader: has those that nobody uses, and the oldest
 * when there are too many, ended by a command through the log, so that every replica ends the same
 * ones at the same place whatever its clock says. New ones are turned away only until that is done.
 * Thread-safe.
 */
final class SessionKeeper {
  /** How often the sessions are looked at, within the time that one may be idle. */
  private static final int LOOKS = 10;

  /** One session in so many is ended to make room, before all of it is taken. */
  private static final int PART = 16;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Proposals proposals;
  private final HybridLogicalClock stamps;
  private final Clock clock;
  private final ReplicaOptions options;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long lookedAtNanos;

  SessionKeeper(
      Proposals proposals, HybridLogicalClock stamps, Clock clock, ReplicaOptions options) {
    this.proposals = proposals;
    this.stamps = stamps;
    this.clock = clock;
    this.options = options;
    this.lookedAtNanos = clock.nanos();
  }

  /** Returns why a command is turned away, or null if it is not. */
  @Nullable KvException refusal(Submission submission, KeyspaceStateMachine machine) {
    if (!(submission.command() instanceof Command.RegisterSession)) {
      return null;
    }
    int present = machine.sessions();
    int spare = options.sessions() / PART;
    if (present >= options.sessions() - spare && inFlight.compareAndSet(false, true)) {
      end(machine.sessionsIdleSince(Math.max(1, spare)), more -> {});
    }
    return present < options.sessions()
        ? null
        : KvException.notApplied(
            ErrorCode.OVERLOADED,
            "the shard has %s sessions (expected: < %s, soon)"
                .formatted(present, options.sessions()));
  }

  /** Looks for idle sessions if it is time. To be called now and then, at the leader. */
  void tick(KeyspaceStateMachine machine) {
    long now = clock.nanos();
    if (now - lookedAtNanos < options.sessionIdle().toNanos() / LOOKS
        || !inFlight.compareAndSet(false, true)) {
      return;
    }
    long idleSince = stamps.now() - HybridLogicalClock.at(options.sessionIdle().toMillis());
    if (!machine.hasSessionsIdleSince(idleSince)) {
      lookedAtNanos = now;
      inFlight.set(false);
      return;
    }
    end(
        idleSince,
        more -> {
          if (!more) {
            lookedAtNanos = now;
          }
        });
  }

  /** Ends sessions, and tells whether there are more of them. */
  @SuppressWarnings("FutureReturnValueIgnored") // What is done then does not fail.
  private void end(long idleSince, Consumer<Boolean> ended) {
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
