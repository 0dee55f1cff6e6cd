package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reclaims the space of expired entries. The leader proposes commands that each remove a bounded
 * number of entries, so that other writes are not delayed for long. Thread-safe.
 */
final class ExpiryKeeper {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final System.Logger LOG = System.getLogger(ExpiryKeeper.class.getName());

  private final Proposals proposals;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long pauseUntilNanos;

  /** The time, in epoch milliseconds, before which all expired entries have been removed. */
  private volatile long doneMillis;

  ExpiryKeeper(Proposals proposals, HybridLogicalClock hybridClock, Clock clock) {
    this.proposals = proposals;
    this.hybridClock = hybridClock;
    this.clock = clock;
    this.pauseUntilNanos = clock.nanos();
  }

  /** Returns the time at which removal should start, or {@code NOTHING_EXPIRED}. */
  private long first(KeyspaceStateMachine machine) {
    long now = HybridLogicalClock.millis(hybridClock.now());
    // Rescan the recent past, because its index records may have been written late.
    long from = Math.max(0, doneMillis - ExpirySweep.LOOKBACK_MILLIS);
    try {
      long first = machine.firstExpired(from, now);
      doneMillis = first == KeyspaceStateMachine.NOTHING_EXPIRED ? now : first;
      return first;
    } catch (KvException e) {
      // The engine may have been closed to install a snapshot.
      LOG.log(System.Logger.Level.DEBUG, "could not scan for expired entries, will retry", e);
      return KeyspaceStateMachine.NOTHING_EXPIRED;
    }
  }

  /** Proposes removing a batch of expired entries, if any. Call it regularly on the leader. */
  @SuppressWarnings("FutureReturnValueIgnored") // the callback does not throw
  void tick(KeyspaceStateMachine machine) {
    long now = clock.nanos();
    if (now - pauseUntilNanos < 0 || !inFlight.compareAndSet(false, true)) {
      return;
    }
    long first = first(machine);
    if (first == KeyspaceStateMachine.NOTHING_EXPIRED) {
      pauseUntilNanos = now + ExpirySweep.PERIOD.toNanos();
      inFlight.set(false);
      return;
    }
    proposals
        .submit(Submission.of(new Command.RemoveExpired(first)), now + TIMEOUT.toNanos())
        .whenComplete(
            (applied, failure) -> {
              boolean more =
                  applied != null
                      && applied.result() instanceof Result.Deleted deleted
                      && deleted.more();
              pauseUntilNanos = more ? clock.nanos() : clock.nanos() + ExpirySweep.PERIOD.toNanos();
              inFlight.set(false);
            });
  }
}
