package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.ClusterData;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the two-phase commit of transactions that span several Raft groups. A transaction
 * within one group needs no coordinator; see {@link TransactionPlan#ofOneGroup}.
 *
 * <p>All participants except the last are prepared one at a time, in the {@linkplain Lineage#order
 * order} of their groups, which prevents deadlocks. The last participant, the <i>decider</i>,
 * evaluates its checks, executes its steps and records the decision in a single log entry. The
 * coordinator then sends the outcome to the prepared participants, and responds once they have
 * applied their steps, so that the caller's next write follows them in every log.
 *
 * <p>The participants read at different times. That amounts to reading at the commit time unless an
 * entry has expired in between, which the decider checks. If one has, or if a step has failed
 * before all checks were made, the next attempt takes two rounds: it locks the keys in all groups,
 * and then evaluates each part as of the latest lock. No expiry or write can make that attempt
 * start over.
 *
 * <p>If the coordinator fails, the prepared participants resolve the transaction by asking the
 * decider.
 */
public final class TransactionCoordinator {
  /** The time after its start within which an attempt can commit. */
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The values read pass through the decider's log and session, and so are copied several times.
   */
  private static final int MAX_VALUE_BYTES =
      (int) Math.min(WriteCost.MAX_RESULT_BYTES, Share.TRANSACTION_RESULTS.ofHeap());

  private static final TransactionId EXPIRED = new TransactionId(1, 1);

  private final ClusterData cluster;
  private final Participants participants;

  /** Transaction numbers. Combined with the deadline, they are unique across nodes and restarts. */
  private final AtomicLong numbers;

  public TransactionCoordinator(ClusterData cluster, Clock clock) {
    this.cluster = cluster;
    this.participants = new Participants(cluster, clock);
    this.numbers = new AtomicLong(KeyHash.of(Bytes.utf8(cluster.node())));
  }

  /** Commits a transaction over several groups, of which {@code decider} is the last in order. */
  public CompletableFuture<Answer> commit(
      RoutingContext routing, Request.Transact request, long decider) {
    // An invalid key or value is rejected in either branch, as it is within one group.
    for (Request step : request.otherwise()) {
      var _ = Operation.step(routing.keyspace(String.valueOf(step.keyspace())), step);
    }
    return new Attempt(routing, request, decider, Result.Transacted.ALL_HOLD, false, null).begin();
  }

  /** One attempt to commit one branch of a transaction. */
  private final class Attempt {
    private final RoutingContext routing;
    private final Request.Transact request;
    private final long decider;
    private final int failedCheck;

    /** Whether all groups, including the decider, lock their keys before any of them reads. */
    private final boolean locksFirst;

    /**
     * Why a step of this branch has failed. The attempt then only evaluates the checks, and the
     * failure is the transaction's result if they select this branch.
     */
    private Result.@Nullable Refused failedStep;

    private final TransactionPlan plan;
    private final TransactionId id;
    private final Set<Long> prepared = new LinkedHashSet<>();
    private final Map<Integer, Result.Measured> measured = new HashMap<>();
    private final List<Result> results;
    private ReadToken seen = ReadToken.NOTHING;
    private long preparedAt;
    private long untilMillis = Result.Prepared.FOREVER;

    /** Holds the values in {@link #results}, of which each participant may add 256 KiB. */
    private final WorkingMemory.Reservation memory = cluster.workingMemory().reserve();

    private long valueBytes;
    private final Runnable stopCoordinating;

    /**
     * Creates an attempt at the "then" branch if {@code failedCheck} is {@link
     * Result.Transacted#ALL_HOLD}, or else at the "otherwise" branch, for which that check must
     * still fail.
     */
    Attempt(
        RoutingContext routing,
        Request.Transact request,
        long decider,
        int failedCheck,
        boolean locksFirst,
        Result.@Nullable Refused failedStep) {
      this.locksFirst = locksFirst;
      this.failedStep = failedStep;
      this.routing = routing;
      this.request = request;
      this.decider = decider;
      this.failedCheck = failedCheck;
      List<Request> steps = failedStep == null ? steps(failedCheck) : List.of();
      this.plan = plan(failedCheck, steps);
      this.id =
          new TransactionId(
              HybridLogicalClock.at(cluster.time().latestMillis() + DECISION_TIMEOUT.toMillis()),
              numbers.getAndIncrement());
      this.results = new ArrayList<>(Collections.nCopies(steps.size(), new Result.Done()));
      this.stopCoordinating = cluster.coordinate(id);
    }

    private TransactionPlan plan(int failed, List<Request> steps) {
      return TransactionPlan.of(
          routing, request.checks(), steps, failed, decider, cluster.catalog().lineage().order());
    }

    private List<Request> steps(int failed) {

      return failed == Result.Transacted.ALL_HOLD ? request.then() : request.otherwise();
    }

    private CompletableFuture<Applied> send(long group, Submission submission) {
      return participants.send(group, submission, routing.deadlineNanos());
    }

    /** Aborts this attempt, and starts one at the branch that {@code check} selects. */
    private CompletableFuture<Answer> retry(int check, boolean lockingFirst) {
      abort();
      return new Attempt(routing, request, decider, check, lockingFirst, null).begin();
    }

    CompletableFuture<Answer> begin() {
      return CompletableFuture.completedFuture(plan.parts())
          .thenCompose(parts ->
              locksFirst
                  ? lockNext(new ArrayList<>(parts.keySet()))
                  : prepareNext(new ArrayList<>(parts.headMap(decider).keySet())))
          .exceptionallyCompose(failure -> {
            recoverOutcome();
            return CompletableFuture.failedFuture(failure);
          })
          .whenComplete((answer, failure) -> memory.close());
    }

    private CompletableFuture<Answer> lockNext(List<Long> groups) {
      if (groups.isEmpty()) {
        return prepareNext(new ArrayList<>(prepared));
      }
      return prepare(groups.remove(0), PrepareMode.LOCK)
          .thenCompose(result -> {
            if (result instanceof Result.Refused refused) {
              return replayOrFail(refused);
            }
            return result instanceof Result.Transacted ? lockNext(groups) : finishOrRetry(result);
          });
    }

    private CompletableFuture<Answer> prepareNext(List<Long> groups) {
      if (groups.isEmpty()) {
        return decide();
      }
      TransactionPlan.Part part = plan.of(groups.get(0));
      return prepare(groups.get(0), locksFirst ? PrepareMode.AS_OF : PrepareMode.BOUNDED)
          .thenCompose(result -> {
            if (!(result instanceof Result.Transacted done)) {
              return result instanceof Result.Refused refused
                  ? onRefusal(refused, groups)
                  : finishOrRetry(result);
            } else if (done.failedCheck() != Result.Transacted.ALL_HOLD) {
              return onFailedCheck(part.checkIndexes().get(done.failedCheck()));
            }
            Result.Refused noRoom = failedStep == null ? hold(done.valueBytes()) : null;
            if (noRoom != null) {
              return onRefusal(noRoom, groups);
            }
            collectResults(part, done);
            groups.remove(0);
            return prepareNext(groups);
          });
    }

    /** Prepares a group's part, and returns its result without the times. */
    private CompletableFuture<Result> prepare(long group, PrepareMode mode) {
      TransactionPlan.Part part = plan.of(group);
      // Added before sending, because the prepare may succeed even if its response is lost.
      prepared.add(group);
      Command prepare =
          new Command.Prepare(
              id,
              decider,
              part.checks(),
              failedStep == null ? part.steps() : List.of(),
              mode,
              mode == PrepareMode.AS_OF ? preparedAt : 0);
      return send(group, Submission.of(prepare).asExchange(routing.isExchange()))
          .thenApply(applied -> {
            advanceReadToken(group, applied);
            if (applied.result() instanceof Result.Prepared timed) {
              preparedAt = Math.max(preparedAt, timed.time());
              untilMillis = Math.min(untilMillis, timed.untilMillis());
              return timed.done();
            }
            return applied.result();
          });
    }

    /** Continues after the first of the remaining groups has refused its part. */
    private CompletableFuture<Answer> onRefusal(Result.Refused refused, List<Long> groups) {
      if (!mayDependOnChecks(refused)) {
        return replayOrFail(refused);
      } else if (locksFirst) {
        failedStep = refused;
        return prepareNext(groups);
      }
      return retry(failedCheck, true);
    }

    /** Counts the values that a participant has read. Returns why they do not fit, or null. */
    private Result.@Nullable Refused hold(long bytes) {
      valueBytes += bytes;
      try {
        WriteCost.check("the result of the transaction", valueBytes, MAX_VALUE_BYTES);
        memory.growTo(valueBytes);
        return null;
      } catch (KvException e) {
        return new Result.Refused(e.code(), e.outcome(), String.valueOf(e.getMessage()));
      }
    }

    /** Returns whether a step has rejected its entry, before the other groups' checks were made. */
    private boolean mayDependOnChecks(Result.Refused refused) {
      return failedStep == null
          && !request.checks().isEmpty()
          && (refused.code() == ErrorCode.CONDITION_FAILED
              || refused.code() == ErrorCode.TOO_LARGE);
    }

    /**
     * Aborts, and fails with a participant's refusal, unless an earlier copy of the request has a
     * result. Only the decider's session knows that, and a decision that is too late asks it
     * without any effect.
     */
    private CompletableFuture<Answer> replayOrFail(Result.Refused refused) {
      abort();
      if (routing.context().session() == RequestContext.NO_SESSION) {
        throw refused.toException();
      }
      Command late =
          new Command.Decide(
              EXPIRED, List.of(), failedCheck, List.of(), List.of(), List.of(), List.of(), 0);
      return send(decider, routing.submission(late))
          .thenCompose(applied -> {
            advanceReadToken(decider, applied);
            if (applied.result() instanceof Result.Decided earlier) {
              return replay(earlier);
            } else if (applied.result() instanceof Result.Transacted earlier) {
              return replay(declined(earlier));
            }
            throw (applied.result() instanceof Result.Refused own ? own : refused).toException();
          });
    }

    private void advanceReadToken(long group, Applied applied) {
      if (routing.context().readToken() != null) {
        seen = seen.merge(new ReadToken(Map.of(group, applied.index())));
      }
    }

    /** Records a participant's range measurements, followed by its step results. */
    private void collectResults(TransactionPlan.Part part, Result.Transacted done) {
      int next = 0;
      for (int i = 0; i < part.checks().size(); i++) {
        if (isMeasured(part.checks().get(i))) {
          measured.merge(
              part.checkIndexes().get(i),
              (Result.Measured) done.results().get(next++),
              (a, b) -> new Result.Measured(a.count() + b.count(), a.digest() + b.digest()));
        }
      }
      if (failedStep == null) {
        for (int place : part.stepIndexes()) {
          results.set(place, done.results().get(next++));
        }
      }
    }

    private static boolean isMeasured(Precondition check) {
      return check instanceof Precondition.OfRange range
          && range.count() == Precondition.OfRange.MEASURED;
    }

    private CompletableFuture<Answer> decide() {
      TransactionPlan.Part part = locksFirst ? new TransactionPlan.Part() : plan.of(decider);
      for (int check : measured.keySet()) {
        if (!part.checkIndexes().contains(check) && !isAsMeasured(check)) {
          return onFailedCheck(check);
        }
      }
      if (locksFirst && failedStep != null) {
        return replayOrFail(failedStep);
      }
      List<Precondition> checks = new ArrayList<>();
      for (int i = 0; i < part.checks().size(); i++) {
        Precondition check = part.checks().get(i);
        checks.add(
            isMeasured(check)
                ? deciderShare((Precondition.OfRange) check, part.checkIndexes().get(i))
                : check);
      }
      if (untilMillis != Result.Prepared.FOREVER) {
        checks.add(new Precondition.Before(untilMillis));
      }
      Command decide =
          new Command.Decide(
              id,
              List.copyOf(prepared),
              failedCheck,
              checks,
              part.steps(),
              results,
              part.stepIndexes(),
              preparedAt);
      // The session must not record an attempt without steps as the transaction's success.
      Submission submission =
          failedStep == null ? routing.submission(decide) : Submission.of(decide);
      return send(decider, submission)
          .thenCompose(applied -> {
            advanceReadToken(decider, applied);
            if (applied.result() instanceof Result.Transacted done) {
              if (done.failedCheck() == part.checks().size()) {
                // The added check has failed: an entry has expired since it was read.
                return retry(failedCheck, true);
              } else if (done.failedCheck() < Command.Decline.OFFSET) {
                return onFailedCheck(part.checkIndexes().get(done.failedCheck()));
              }
              abort();
              return replay(declined(done));
            }
            return finishOrRetry(applied.result());
          });
    }

    /** Returns the result for a failed check that the session has recorded. */
    private static Result.Transacted declined(Result.Transacted stored) {
      int check = stored.failedCheck();
      return new Result.Transacted(
          check < Command.Decline.OFFSET ? check : check - Command.Decline.OFFSET, List.of());
    }

    /** Responds with the decision of an earlier attempt, once all groups have applied its steps. */
    private CompletableFuture<Answer> replay(Result.Decided earlier) {
      int failed = earlier.done().failedCheck();
      TransactionPlan committed = plan(failed, steps(failed));
      Submission resolve = Submission.of(new Command.Resolve(earlier.id(), earlier.time()));
      return awaitApplied(
              committed.parts().keySet().stream()
                  .filter(committed::hasSteps)
                  .map(group -> send(group, resolve))
                  .toList())
          .thenCompose(applied -> replay(earlier.done()));
    }

    /**
     * Responds with the result of an earlier attempt. The session does not record the log positions
     * of that attempt's prepares, so the read token gets the current position of each participant.
     */
    private CompletableFuture<Answer> replay(Result.Transacted done) {
      if (routing.context().readToken() == null) {
        return CompletableFuture.completedFuture(answer(done));
      }
      CompletableFuture<ReadToken> token = CompletableFuture.completedFuture(seen);
      int failed = done.failedCheck();
      for (long group : plan(failed, steps(failed)).parts().headMap(decider).keySet()) {
        token =
            token.thenCombine(
                CompletableFuture.completedFuture(group).thenCompose(this::position),
                ReadToken::merge);
      }
      return token.handle((complete, failure) -> {
        if (failure != null) {
          throw KvException.inDoubt(
              ErrorCode.UNAVAILABLE,
              "a shard of the resent transaction is unavailable: "
                  + Failure.of(failure).getMessage(),
              failure);
        }
        return new Answer(done.toTransactResponse(request), complete);
      });
    }

    /** Returns a group's current position, from a read of no keys, which no lock delays. */
    private CompletableFuture<ReadToken> position(long group) {
      String keyspace = TransactionPlan.keyspaces(request).iterator().next();
      Query nothing = new Query.GetAll(routing.keyspace(keyspace).number(), List.of());
      return cluster
          .shard(group)
          .read(nothing, Consistency.LINEARIZABLE, 0, routing.deadlineNanos())
          .thenApply(read -> new ReadToken(Map.of(group, read.index())));
    }

    /** Finishes with a decision, or retries if the attempt was aborted. */
    private CompletableFuture<Answer> finishOrRetry(Result result) {
      return switch (result) {
        case Result.Decided decided -> {
          if (!decided.id().equals(id)) {
            // The decision belongs to an earlier attempt of the same request, so abort this one.
            abort();
            yield replay(decided);
          }
          CompletableFuture<?> applied = commit(decided.time());
          yield failedStep != null
              ? replayOrFail(failedStep)
              : applied.thenApply(all -> answer(decided.done()));
        }
        case Result.Aborted _ -> retry(failedCheck, locksFirst);
        case Result.Refused refused -> throw refused.toException();
        default ->
            throw new IllegalStateException(
                "unexpected result from a transaction participant: " + result);
      };
    }

    private Answer answer(Result.Transacted done) {
      return new Answer(done.toTransactResponse(request), seen);
    }

    /** Returns whether a range check that does not involve the decider permits this branch. */
    private boolean isAsMeasured(int check) {
      Check.RangeUnchanged all = (Check.RangeUnchanged) request.checks().get(check);
      Result.Measured expected = new Result.Measured(all.count(), all.digest());
      return expected.equals(measured.get(check)) == (failedCheck == Result.Transacted.ALL_HOLD);
    }

    /** Returns the decider's share of a range check: the totals minus the other groups' shares. */
    private Precondition deciderShare(Precondition.OfRange check, int index) {
      Check.RangeUnchanged all = (Check.RangeUnchanged) request.checks().get(index);
      Result.Measured others = measured.getOrDefault(index, new Result.Measured(0, 0));
      return new Precondition.OfRange(
          check.keyspace(),
          check.range(),
          Math.max(0, all.count() - others.count()),
          all.digest() - others.digest(),
          failedCheck != Result.Transacted.ALL_HOLD);
    }

    /** Aborts this attempt after a failed check, and tries the other branch if there is one. */
    private CompletableFuture<Answer> onFailedCheck(int check) {
      if (failedCheck != Result.Transacted.ALL_HOLD) {
        // The check that failed earlier holds now, so start over.
        return retry(Result.Transacted.ALL_HOLD, locksFirst);
      } else if (!request.otherwise().isEmpty()) {
        return retry(check, locksFirst);
      }
      abort();
      Result.Transacted done = new Result.Transacted(check, List.of());
      return routing.context().session() == RequestContext.NO_SESSION
          ? CompletableFuture.completedFuture(answer(done))
          : send(decider, routing.submission(new Command.Decline(Command.Decline.OFFSET + check)))
              .thenCompose(applied -> {
                advanceReadToken(decider, applied);
                if (applied.result() instanceof Result.Refused refused) {
                  throw refused.toException();
                }
                if (applied.result() instanceof Result.Decided decided) {
                  return replay(decided);
                }
                Result.Transacted stored = declined((Result.Transacted) applied.result());
                return stored.equals(done)
                    ? CompletableFuture.completedFuture(answer(done))
                    : replay(stored);
              });
    }

    /** Resolves an in-doubt attempt: the decider returns its decision, or aborts the attempt. */
    private void recoverOutcome() {
      stopCoordinating.run();
      if (!prepared.isEmpty()) {
        var _ =
            participants
                .cleanUp(decider, new Command.Abort(id))
                .thenAccept(applied ->
                    resolve(
                        applied.result() instanceof Result.Decided decided ? decided.time() : 0,
                        group -> false));
      }
    }

    private void abort() {
      resolve(0, group -> false);
    }

    /** Sends the commit time, and completes once the participants have applied their steps. */
    private CompletableFuture<?> commit(long time) {
      return awaitApplied(resolve(time, plan::hasSteps));
    }

    /**
     * Sends the commit time, or 0 to abort. A participant that misses it asks the decider.
     *
     * @return the responses of the groups for which the caller waits
     */
    private List<CompletableFuture<Applied>> resolve(long time, LongPredicate isAwaited) {
      stopCoordinating.run();
      // Another attempt may follow, and should not have to share the memory with this one.
      results.clear();
      if (time == 0) {
        memory.close();
      }
      Command resolve = new Command.Resolve(id, time);
      List<CompletableFuture<Applied>> awaited = new ArrayList<>();
      List<CompletableFuture<Applied>> all = new ArrayList<>();
      for (long group : prepared) {
        if (isAwaited.test(group)) {
          awaited.add(send(group, Submission.of(resolve)));
        } else {
          all.add(participants.cleanUp(group, resolve));
        }
      }
      prepared.clear();
      all.addAll(awaited);
      if (time != 0) {
        var _ =
            CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenRun(() -> participants.forget(decider, id));
      }
      return awaited;
    }

    /** A failure is IN_DOUBT, so that the client resends the transaction and waits again. */
    private static CompletableFuture<?> awaitApplied(List<CompletableFuture<Applied>> resolutions) {
      return CompletableFuture.allOf(resolutions.toArray(CompletableFuture[]::new))
          .exceptionally(failure -> {
            throw KvException.inDoubt(
                ErrorCode.UNAVAILABLE,
                "the transaction has committed, but a shard has yet to apply it: "
                    + Failure.of(failure).getMessage(),
                failure);
          });
    }
  }
}
