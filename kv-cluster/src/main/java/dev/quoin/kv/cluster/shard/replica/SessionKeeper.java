package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits a group's client sessions. The leader proposes a command that expires idle sessions, or
 * the least recently used ones when there are too many for the options or for the memory, so every
 * replica removes the same sessions at the same index regardless of its clock. At the limit, new
 * sessions are rejected until that command is applied. Thread-safe.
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
  private final ReplicaMemory memory;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long checkedAtNanos;

  SessionKeeper(Proposals proposals, HybridLogicalClock hybridClock, ReplicaParts parts) {
    this.proposals = proposals;
    this.hybridClock = hybridClock;
    this.clock = parts.platform().clock();
    this.options = parts.options();
    this.memory = parts.memory();
    this.checkedAtNanos = clock.nanos();
  }

  /** Returns the failure for a session registration that exceeds the limit, otherwise null. */
  @Nullable KvException refusal(Submission submission, KeyspaceStateMachine machine) {
    if (!(submission.command() instanceof Command.RegisterSession)) {
      return null;
    }
    int present = machine.sessions();
    int spare = options.sessions() / EVICTION_DIVISOR;
    if (present >= options.sessions() - spare) {
      evict(machine, spare);
    } else {
      evictForMemory(machine);
    }
    return present < options.sessions() && !memory.hasTooManySessions(machine, 2)
        ? null
        : KvException.notApplied(
            ErrorCode.OVERLOADED,
            "the shard has too many sessions (%s in %s bytes, limit: %s or what the heap allows); retry shortly"
                .formatted(present, machine.sessionBytes(), options.sessions()));
  }

  private void evictForMemory(KeyspaceStateMachine machine) {
    if (memory.hasTooManySessions(machine, 1)) {
      evict(machine, machine.sessions() / EVICTION_DIVISOR);
    }
  }

  private void evict(KeyspaceStateMachine machine, int count) {
    if (inFlight.compareAndSet(false, true)) {
      expireIdle(machine.sessionsIdleSince(Math.max(1, count)), more -> {});
    }
  }

  /** Expires sessions if they are too large or a check is due. Call it regularly on the leader. */
  void tick(KeyspaceStateMachine machine) {
    evictForMemory(machine);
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
        .whenComplete((applied, failure) -> {
          ended.accept(
              applied != null
                  && applied.result() instanceof Result.Deleted deleted
                  && deleted.more());
          inFlight.set(false);
        });
  }
}
