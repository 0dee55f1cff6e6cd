package dev.quoin.kv.spi.internal.transaction;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits requests that check the bounds of counters, or their equivalents with versions if the
 * store cannot. Thread-safe.
 *
 * <p>The first such commit asks the store with a request that writes nothing. The commit itself
 * cannot ask: if its first attempt were in doubt and its second unsupported, it would fail. The
 * question is a check that no value passes, so a transport that omits the check is found out too.
 */
final class CounterChecks {
  /** How long a refusal counts. An upgrade may finish at any time. */
  private static final long RECHECK_NANOS = Duration.ofSeconds(2).toNanos();

  /** The last two come from an application's transport that predates the check. */
  private static final Set<ErrorCode> REFUSALS =
      Set.of(ErrorCode.UNSUPPORTED, ErrorCode.INVALID_ARGUMENT, ErrorCode.INTERNAL);

  private final TransactionalStore store;
  private final Clock clock;
  private volatile boolean isConfirmed;
  private volatile @Nullable Long refusedNanos;

  CounterChecks(TransactionalStore store, Clock clock) {
    this.store = store;
    this.clock = clock;
  }

  /**
   * Executes a request. A failed check has the same index in both of its forms.
   *
   * @param withVersions returns the request with the versions of the counters in place of their
   *     bounds
   * @param nanos the time limit, which includes asking the store
   */
  Response.Transacted commit(
      Request.Transact request, Supplier<Request.Transact> withVersions, long nanos) {
    Check.CounterBetween counter = firstCounter(request);
    if (counter == null) {
      return store.commit(request, nanos);
    }
    long end = clock.nanos() + nanos;
    if (isConfirmed || (!wasJustRefused() && ask(counter, nanos))) {
      try {
        return store.commit(request, end - clock.nanos());
      } catch (KvException e) {
        // A standalone node can be rolled back to an earlier release at any time.
        if (e.code() != ErrorCode.UNSUPPORTED || e.outcome() != Outcome.NOT_APPLIED) {
          throw e;
        }
        isConfirmed = false;
      }
    }
    return store.commit(withVersions.get(), end - clock.nanos());
  }

  /** Returns whether the store evaluates a check by a counter's bounds, and not by its version. */
  boolean hasOnlyBounds(Check check) {
    return isConfirmed && check instanceof Check.CounterBetween;
  }

  private static Check.@Nullable CounterBetween firstCounter(Request.Transact request) {
    for (Check check : request.checks()) {
      if (check instanceof Check.CounterBetween counter) {
        return counter;
      }
    }
    return null;
  }

  private boolean wasJustRefused() {
    Long refused = refusedNanos;
    return refused != null && clock.nanos() - refused < RECHECK_NANOS;
  }

  private boolean ask(Check.CounterBetween counter, long nanos) {
    Check never = new Check.CounterBetween(counter.keyspace(), counter.key(), 1, 0);
    try {
      Request.Transact question = new Request.Transact(List.of(never), List.of(), List.of());
      if (store.commit(question, nanos).failedCheck() == 0) {
        isConfirmed = true;
        return true;
      }
    } catch (KvException e) {
      if (!REFUSALS.contains(e.code())) {
        throw e;
      }
    }
    refusedNanos = clock.nanos();
    return false;
  }
}
