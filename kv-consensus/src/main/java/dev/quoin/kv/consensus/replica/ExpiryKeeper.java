package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Result;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What gives the space of expired entries back, at a group's leader: by commands through the log, a
 * bounded number of entries each, so that nobody waits long behind them. Thread-safe.
 */
final class ExpiryKeeper {
  /** How often it is looked for expired entries while there are none. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** How much later a record may come than its time says. */
  private static final long LATE_MILLIS = 60_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final System.Logger LOG = System.getLogger(ExpiryKeeper.class.getName());

  private final Proposals proposals;
  private final HybridLogicalClock stamps;
  private final Clock clock;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long pauseUntilNanos;

  /** Up to which millisecond since 1970 nothing is left that has expired. */
  private volatile long doneMillis;

  ExpiryKeeper(Proposals proposals, HybridLogicalClock stamps, Clock clock) {
    this.proposals = proposals;
    this.stamps = stamps;
    this.clock = clock;
    this.pauseUntilNanos = clock.nanos();
  }

  /** Returns where the next entry is that has expired. */
  private long first(KeyspaceStateMachine machine) {
    long now = HybridLogicalClock.millis(stamps.now());
    // Records of a moment ago may still be written while this looks.
    long from = Math.max(0, doneMillis - LATE_MILLIS);
    try {
      long first = machine.firstExpired(from, now);
      doneMillis = first == KeyspaceStateMachine.NOTHING_EXPIRED ? now : first;
      return first;
    } catch (KvException e) {
      // The engine may be closed by now, as another state takes its place.
      LOG.log(System.Logger.Level.DEBUG, "expired entries are looked for again", e);
      return KeyspaceStateMachine.NOTHING_EXPIRED;
    }
  }

  /** Removes the next entries, if some have expired. To be called now and then, at the leader. */
  @SuppressWarnings("FutureReturnValueIgnored") // What is done then does not fail.
  void tick(KeyspaceStateMachine machine) {
    long now = clock.nanos();
    if (now - pauseUntilNanos < 0 || !inFlight.compareAndSet(false, true)) {
      return;
    }
    long first = first(machine);
    if (first == KeyspaceStateMachine.NOTHING_EXPIRED) {
      pauseUntilNanos = now + PERIOD.toNanos();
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
              pauseUntilNanos = more ? clock.nanos() : clock.nanos() + PERIOD.toNanos();
              inFlight.set(false);
            });
  }
}
