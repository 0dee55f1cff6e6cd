package dev.quoin.kv.consensus.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.Lineage;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.ClusterData;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the two-phase commit of transactions that span several Raft groups. A transaction
 * within one group needs no coordinator; see {@link TransactionPlan#ofOneGroup}.
 *
 * <p>All participants except the last are prepared one at a time, in the {@linkplain Lineage#order
 * order} of their groups, which prevents deadlocks. The last participant, the <i>decider</i>,
 * evaluates its checks, executes its steps and records the decision in a single log entry. The
 * coordinator then sends the outcome to the prepared participants.
 *
 * <p>If the coordinator fails, the prepared participants resolve the transaction by asking the
 * decider.
 */
public final class TransactionCoordinator {
  /** The time after its start within which an attempt can commit. */
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(5);

  /** The number of decision records to delete in one batch. */
  private static final int FORGET_BATCH_SIZE = 16;

  /**
   * The values read pass through the decider's log and session, and so are copied several times.
   */
  private static final int MAX_VALUE_BYTES = HeapShare.WHOLE.of(16, WriteCost.MAX_RESULT_BYTES);

  private static final TransactionId EXPIRED = new TransactionId(1, 1);

  private record Resolved(long decider, TransactionId id) {}

  private final ClusterData cluster;
  private final Clock clock;

  /** Transaction numbers. Combined with the deadline, they are unique across nodes and restarts. */
  private final AtomicLong numbers;

  /** Committed transactions that all participants have resolved. */
  private final Queue<Resolved> resolved = new ConcurrentLinkedQueue<>();

  public TransactionCoordinator(ClusterData cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.numbers = new AtomicLong(KeyHash.of(Bytes.utf8(cluster.node())));
  }

  /** Commits a transaction over several groups, of which {@code decider} is the last in order. */
  public CompletableFuture<Answer> commit(
      RoutingContext routing, Request.Transact request, long decider) {
    // An invalid key or value is rejected in either branch, as it is within one group.
    for (Request step : request.otherwise()) {
      var unused = Operation.step(routing.keyspace(String.valueOf(step.keyspace())), step);
    }
    return new Attempt(routing, request, decider, Result.Transacted.ALL_HOLD).begin();
  }

  private CompletableFuture<Applied> send(long group, Submission submission, long deadlineNanos) {
    try {
      return cluster.shard(group).submit(submission, deadlineNanos);
    } catch (KvException e) {
      // A recovery or the end of a split has removed the group since the transaction began.
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Queues the deletion of a decision record that no participant needs any more. Deletions are sent
   * in batches, so that they can share a log entry. The decider itself deletes any that are never
   * sent.
   */
  private void forget(long decider, TransactionId id) {
    resolved.add(new Resolved(decider, id));
    if (resolved.size() < FORGET_BATCH_SIZE) {
      return;
    }
    long deadline = clock.nanos() + RESOLVE_TIMEOUT.toNanos();
    for (Resolved next = resolved.poll(); next != null; next = resolved.poll()) {
      var unused = send(next.decider(), Submission.of(new Command.Forget(next.id())), deadline);
    }
  }

  /** One attempt to commit one branch of a transaction. */
  private final class Attempt {
    private final RoutingContext routing;
    private final Request.Transact request;
    private final long decider;
    private final int failedCheck;

    /**
     * Why a step of this branch has failed, if this attempt only evaluates the checks. The failure
     * is the transaction's result only if they select this branch.
     */
    private final Result.@Nullable Refused failedStep;

    private final TransactionPlan plan;
    private final TransactionId id;
    private final List<Long> prepared = new ArrayList<>();
    private final Map<Integer, Result.Measured> measured = new HashMap<>();
    private final List<Result> results;
    private ReadToken seen = ReadToken.NOTHING;
    private long preparedAt;

    /** Holds the values in {@link #results}, of which each participant may add 256 KiB. */
    private final WorkingMemory.Reservation memory = cluster.workingMemory().reserve();

    private long valueBytes;
    private final Runnable stopCoordinating;

    /**
     * Creates an attempt at the "then" branch if {@code failedCheck} is {@link
     * Result.Transacted#ALL_HOLD}, or else at the "otherwise" branch, for which that check must
     * still fail.
     */
    Attempt(RoutingContext routing, Request.Transact request, long decider, int failedCheck) {
      this(routing, request, decider, failedCheck, null);
    }

    private Attempt(
        RoutingContext routing,
        Request.Transact request,
        long decider,
        int failedCheck,
        Result.@Nullable Refused failedStep) {
      this.failedStep = failedStep;
      this.routing = routing;
      this.request = request;
      this.decider = decider;
      this.failedCheck = failedCheck;
      this.plan = plan(failedCheck);
      this.id =
          new TransactionId(
              HybridLogicalClock.at(cluster.time().latestMillis() + DECISION_TIMEOUT.toMillis()),
              numbers.getAndIncrement());
      this.results =
          new ArrayList<>(Collections.nCopies(steps(failedCheck).size(), new Result.Done()));
      this.stopCoordinating = cluster.coordinate(id);
    }

    private TransactionPlan plan(int failed) {
      return TransactionPlan.of(
          routing,
          request.checks(),
          steps(failed),
          failed,
          decider,
          cluster.catalog().lineage().order());
    }

    private List<Request> steps(int failed) {
      if (failedStep != null) {
        return List.of();
      }
      return failed == Result.Transacted.ALL_HOLD ? request.then() : request.otherwise();
    }

    CompletableFuture<Answer> begin() {
      return CompletableFuture.completedFuture(
              new ArrayList<>(plan.parts().headMap(decider).keySet()))
          .thenCompose(this::prepareNext)
          .exceptionallyCompose(
              failure -> {
                recoverOutcome();
                return CompletableFuture.failedFuture(failure);
              })
          .whenComplete((answer, failure) -> memory.close());
    }

    private CompletableFuture<Answer> prepareNext(List<Long> groups) {
      if (groups.isEmpty()) {
        return decide();
      }
      long group = groups.remove(0);
      TransactionPlan.Part part = plan.of(group);
      // Added before sending, because the prepare may succeed even if its response is lost.
      prepared.add(group);
      Command prepare =
          new Command.Prepare(
              id,
              decider,
              part.checks(),
              part.steps(),
              cluster.catalog().featureLevel() >= Feature.POINT_IN_TIME.level(),
              cluster.catalog().featureLevel() >= Feature.EXACT_PREPARES.level());
      return send(group, Submission.of(prepare), routing.deadlineNanos())
          .thenCompose(
              applied -> {
                advanceReadToken(group, applied);
                Result result = applied.result();
                if (result instanceof Result.Prepared timed) {
                  preparedAt = Math.max(preparedAt, timed.time());
                  result = timed.done();
                } else if (result instanceof Result.Decided replayed) {
                  // Earlier releases wrap the stored result of a resent prepare. Nothing is
                  // decided.
                  result = replayed.done();
                }
                if (result instanceof Result.Transacted done) {
                  if (done.failedCheck() != Result.Transacted.ALL_HOLD) {
                    return onFailedCheck(part.checkIndexes().get(done.failedCheck()));
                  }
                  Result.Refused noRoom = hold(done.valueBytes());
                  if (noRoom == null) {
                    collectResults(part, done);
                    return prepareNext(groups);
                  }
                  result = noRoom;
                }
                if (result instanceof Result.Refused refused) {
                  resolve(0);
                  return mayDependOnChecks(refused)
                      ? new Attempt(routing, request, decider, failedCheck, refused).begin()
                      : replayOrFail(refused);
                }
                return finishOrRetry(applied.result());
              });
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
     * Fails with a participant's refusal, unless an earlier copy of the request has a result. Only
     * the decider's session knows that, and a decision that is too late asks it without any effect.
     */
    private CompletableFuture<Answer> replayOrFail(Result.Refused refused) {
      if (routing.context().session() == RequestContext.NO_SESSION) {
        throw refused.toException();
      }
      Command late =
          new Command.Decide(
              EXPIRED, List.of(), failedCheck, List.of(), List.of(), List.of(), List.of(), 0);
      return send(decider, routing.submission(late), routing.deadlineNanos())
          .thenCompose(
              applied -> {
                advanceReadToken(decider, applied);
                if (applied.result() instanceof Result.Decided earlier) {
                  return replay(earlier.done());
                } else if (applied.result() instanceof Result.Transacted earlier) {
                  return replay(declined(earlier));
                }
                throw (applied.result() instanceof Result.Refused own ? own : refused)
                    .toException();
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
      for (int place : part.stepIndexes()) {
        results.set(place, done.results().get(next++));
      }
    }

    private static boolean isMeasured(Precondition check) {
      return check instanceof Precondition.OfRange range
          && range.count() == Precondition.OfRange.MEASURED;
    }

    private CompletableFuture<Answer> decide() {
      TransactionPlan.Part part = plan.of(decider);
      for (int check : measured.keySet()) {
        if (!part.checkIndexes().contains(check) && !isAsMeasured(check)) {
          return onFailedCheck(check);
        }
      }
      List<Precondition> checks = new ArrayList<>();
      for (int i = 0; i < part.checks().size(); i++) {
        Precondition check = part.checks().get(i);
        checks.add(
            isMeasured(check)
                ? deciderShare((Precondition.OfRange) check, part.checkIndexes().get(i))
                : check);
      }
      Command decide =
          new Command.Decide(
              id,
              prepared,
              failedCheck,
              checks,
              part.steps(),
              results,
              part.stepIndexes(),
              preparedAt);
      // The session must not record an attempt without steps as the transaction's success.
      Submission submission =
          failedStep == null ? routing.submission(decide) : Submission.of(decide);
      return send(decider, submission, routing.deadlineNanos())
          .thenCompose(
              applied -> {
                advanceReadToken(decider, applied);
                if (applied.result() instanceof Result.Transacted done) {
                  if (done.failedCheck() < Command.Decline.OFFSET) {
                    return onFailedCheck(part.checkIndexes().get(done.failedCheck()));
                  }
                  resolve(0);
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

    /**
     * Responds with the result of an earlier attempt. The session does not record the log positions
     * of that attempt's prepares, so the read token gets the current position of each participant.
     */
    private CompletableFuture<Answer> replay(Result.Transacted done) {
      if (routing.context().readToken() == null) {
        return CompletableFuture.completedFuture(answer(done));
      }
      CompletableFuture<ReadToken> token = CompletableFuture.completedFuture(seen);
      for (long group : plan(done.failedCheck()).parts().headMap(decider).keySet()) {
        token =
            token.thenCombine(
                CompletableFuture.completedFuture(group).thenCompose(this::position),
                ReadToken::merge);
      }
      return token.handle(
          (complete, failure) -> {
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
      if (result instanceof Result.Decided decided) {
        if (!decided.id().equals(id)) {
          // The decision belongs to an earlier attempt of the same request, so abort this one.
          resolve(0);
          return replay(decided.done());
        }
        resolve(decided.time());
        if (failedStep != null) {
          return replayOrFail(failedStep);
        }
        return CompletableFuture.completedFuture(answer(decided.done()));
      } else if (result instanceof Result.Aborted) {
        resolve(0);
        return new Attempt(routing, request, decider, failedCheck).begin();
      } else if (result instanceof Result.Refused refused) {
        throw refused.toException();
      }
      throw new IllegalStateException(
          "unexpected result from a transaction participant: " + result);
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
      resolve(0);
      if (failedCheck != Result.Transacted.ALL_HOLD) {
        // The check that failed earlier holds now, so start over.
        return new Attempt(routing, request, decider, Result.Transacted.ALL_HOLD).begin();
      } else if (!request.otherwise().isEmpty()) {
        return new Attempt(routing, request, decider, check).begin();
      }
      Result.Transacted done = new Result.Transacted(check, List.of());
      return routing.context().session() == RequestContext.NO_SESSION
          ? CompletableFuture.completedFuture(answer(done))
          : send(
                  decider,
                  routing.submission(new Command.Decline(Command.Decline.OFFSET + check)),
                  routing.deadlineNanos())
              .thenCompose(
                  applied -> {
                    advanceReadToken(decider, applied);
                    if (applied.result() instanceof Result.Refused refused) {
                      throw refused.toException();
                    }
                    if (applied.result() instanceof Result.Decided decided) {
                      return replay(decided.done());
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
        long deadline = clock.nanos() + RESOLVE_TIMEOUT.toNanos();
        var unused =
            submit(decider, new Command.Abort(id), deadline)
                .thenAccept(
                    applied ->
                        resolve(
                            applied.result() instanceof Result.Decided decided
                                ? decided.time()
                                : 0));
      }
    }

    /** Sends the commit time, or 0 to abort. A participant that misses it asks the decider. */
    private void resolve(long time) {
      stopCoordinating.run();
      // Another attempt may follow, and should not have to share the memory with this one.
      results.clear();
      memory.close();
      long deadline = clock.nanos() + RESOLVE_TIMEOUT.toNanos();
      CompletableFuture<?>[] resolutions =
          prepared.stream()
              .map(group -> submit(group, new Command.Resolve(id, time), deadline))
              .toArray(CompletableFuture[]::new);
      prepared.clear();
      if (time != 0) {
        var unused = CompletableFuture.allOf(resolutions).thenRun(() -> forget(decider, id));
      }
    }

    private CompletableFuture<Applied> submit(long group, Command command, long deadline) {
      return send(group, Submission.of(command), deadline);
    }
  }
}
