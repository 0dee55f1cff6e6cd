package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims the space of expired entries and stale index records. The leader works in rounds of
 * small commands, so that other writes are not delayed for long. While work remains, rounds follow
 * each other directly, and grow with the rate at which writes add records. Thread-safe.
 */
final class ExpiryKeeper {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The maximum number of commands of each kind in a round. */
  private static final int MAX_COMMANDS = 32;

  private static final System.Logger LOG = System.getLogger(ExpiryKeeper.class.getName());

  private final Proposals proposals;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final Supplier<@Nullable KeyspaceStateMachine> leaderState;
  private final BackgroundTask rounds;
  private volatile long nextPeriodNanos;

  // Used only by rounds.
  private final StaleRecords stale = new StaleRecords();
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  /** The time, in epoch milliseconds, before which all expired entries have been removed. */
  private long doneMillis;

  /** Whether the last round left due records behind. */
  private volatile boolean hasMoreDue;

  /** {@code leaderState} returns null unless this replica leads. */
  ExpiryKeeper(
      Proposals proposals,
      HybridLogicalClock hybridClock,
      ReplicaParts parts,
      Supplier<@Nullable KeyspaceStateMachine> leaderState) {
    this.proposals = proposals;
    this.hybridClock = hybridClock;
    this.clock = parts.platform().clock();
    this.leaderState = leaderState;
    this.nextPeriodNanos = clock.nanos();
    this.rounds =
        new BackgroundTask(
            parts.platform().scheduler(),
            Duration.ZERO,
            this::startRound,
            e ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "failed to remove expired entries; will retry",
                    e));
  }

  /** Starts a round once per period. Call it regularly on the leader. */
  void tick(KeyspaceStateMachine machine) {
    if (machine.hasExpiring() && clock.nanos() - nextPeriodNanos >= 0) {
      rounds.request();
    }
  }

  private void startRound() {
    KeyspaceStateMachine machine = leaderState.get();
    if (machine == null || !machine.isServing() || !machine.hasExpiring() || !inFlight.isDone()) {
      return;
    }
    boolean isNewPeriod = clock.nanos() - nextPeriodNanos >= 0;
    if (isNewPeriod) {
      nextPeriodNanos = clock.nanos() + ExpirySweep.PERIOD.toNanos();
      stale.tick();
    }
    long added = machine.takeAddedRecords();
    stale.added(added);
    int commands = (int) Math.min(MAX_COMMANDS, 1 + 2 * added / ExpirySweep.RECORDS_PER_COMMAND);
    List<CompletableFuture<?>> results = new ArrayList<>();
    try {
      if (isNewPeriod || hasMoreDue) {
        removeExpired(machine, isNewPeriod, hasMoreDue ? commands : 1, results);
      }
      removeStale(machine, commands, results);
    } catch (KvException e) {
      // The engine may have been closed to install a snapshot.
      boolean isExpected = e.code() == ErrorCode.CLOSED;
      LOG.log(
          isExpected ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
          "could not scan for expired entries; will retry",
          e);
      return;
    }
    boolean hasMoreStale = stale.hasWork();
    inFlight = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
    var _ =
        inFlight.thenRun(() -> {
          if (hasMoreDue || hasMoreStale) {
            rounds.request();
          }
        });
  }

  /** Rescans the recent past if {@code looksBack}, because records may have been written late. */
  private void removeExpired(
      KeyspaceStateMachine machine,
      boolean looksBack,
      int commands,
      List<CompletableFuture<?>> results) {
    long now = HybridLogicalClock.millis(hybridClock.now());
    long from = looksBack ? Math.max(0, doneMillis - ExpirySweep.LOOKBACK_MILLIS) : doneMillis;
    long first = machine.firstExpired(from, now);
    hasMoreDue = false;
    if (first == KeyspaceStateMachine.NOTHING_EXPIRED) {
      doneMillis = now;
      return;
    }
    doneMillis = first;
    for (int i = 0; i < commands; i++) {
      results.add(
          submit(new Command.RemoveExpired(first))
              .thenAccept(applied ->
                  hasMoreDue =
                      applied.result() instanceof Result.Deleted deleted && deleted.more()));
    }
  }

  private void removeStale(
      KeyspaceStateMachine machine, int commands, List<CompletableFuture<?>> results) {
    int size = ExpirySweep.RECORDS_PER_COMMAND;
    List<Bytes> found =
        machine.findStale(stale, HybridLogicalClock.millis(hybridClock.now()), commands * size);
    for (int from = 0; from < found.size(); from += size) {
      List<Bytes> part = found.subList(from, Math.min(found.size(), from + size));
      results.add(submit(new Command.RemoveStale(part)));
    }
  }

  private CompletableFuture<Applied> submit(Command command) {
    return proposals.submit(Submission.of(command), clock.nanos() + TIMEOUT.toNanos());
  }
}
