package dev.quoin.kv.consensus.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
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

/**
 * Carries transactions out on the shards of a cluster. One that concerns a single group is a single
 * command of it. Otherwise all groups but the last are prepared, one after the other in the order
 * of their numbers, so that nobody waits in a circle; the last one checks its own part, does it and
 * decides, in one entry of its log; the others are told afterwards.
 *
 * <p>Whatever happens to this node, what is prepared is resolved by the groups themselves.
 */
public final class TransactionCoordinator {
  /** How long a transaction may be prepared before it can be decided no more. */
  private static final Duration DECIDING = Duration.ofSeconds(10);

  private static final Duration TELLING = Duration.ofSeconds(5);

  /** How many decisions are forgotten at once. */
  private static final int TOGETHER = 16;

  /**
   * Added to the number of the check that did not hold where a session remembers it: other answers
   * of the group that decides count the checks of its own part.
   */
  private static final int REMEMBERED = 1 << 24;

  private record Heard(long decider, TransactionId id) {}

  private final Cluster cluster;
  private final Clock clock;

  /** With the time beside them no other node has the same, and none before a restart. */
  private final AtomicLong numbers;

  /** Decisions that all have heard of. */
  private final Queue<Heard> heard = new ConcurrentLinkedQueue<>();

  public TransactionCoordinator(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.numbers = new AtomicLong(KeyHash.of(Bytes.utf8(cluster.node())));
  }

  /** Commits a transaction over several groups, of which {@code decider} has the highest number. */
  public CompletableFuture<Answer> commit(
      RoutingContext asked, Request.Transact request, long decider) {
    return new Attempt(asked, request, decider, Result.Transacted.ALL_HOLD).begin();
  }

  private CompletableFuture<Applied> send(long group, Submission submission, long deadlineNanos) {
    return cluster.shard(group).submit(submission, deadlineNanos);
  }

  /**
   * Has a group forget a decision that all have heard of: several together, which are then one
   * entry of its log. The group itself sees to what is left here.
   */
  private void forget(long decider, TransactionId id) {
    heard.add(new Heard(decider, id));
    if (heard.size() < TOGETHER) {
      return;
    }
    long deadline = clock.nanos() + TELLING.toNanos();
    for (Heard next = heard.poll(); next != null; next = heard.poll()) {
      var unused = send(next.decider(), Submission.of(new Command.Forget(next.id())), deadline);
    }
  }

  /** One branch of a transaction over several groups. */
  private final class Attempt {
    private final RoutingContext asked;
    private final Request.Transact request;
    private final long decider;
    private final int refuted;
    private final TransactionPlan plan;
    private final TransactionId id;
    private final List<Long> prepared = new ArrayList<>();
    private final Map<Integer, Result.Measured> measured = new HashMap<>();
    private final List<Result> results;
    private ReadToken seen = ReadToken.NOTHING;
    private long preparedAt;
    private final Runnable stopCoordinating;

    /**
     * Makes one.
     *
     * @param refuted the check that must not hold, so that the alternative is done
     */
    Attempt(RoutingContext asked, Request.Transact request, long decider, int refuted) {
      this.asked = asked;
      this.request = request;
      this.decider = decider;
      this.refuted = refuted;
      this.plan = TransactionPlan.of(asked, request.checks(), steps(), refuted, decider);
      this.id =
          new TransactionId(
              HybridLogicalClock.at(cluster.time().latestMillis() + DECIDING.toMillis()),
              numbers.getAndIncrement());
      this.results = new ArrayList<>(Collections.nCopies(steps().size(), new Result.Done()));
      this.stopCoordinating = cluster.coordinate(id);
    }

    private List<Request> steps() {
      return refuted == Result.Transacted.ALL_HOLD ? request.then() : request.otherwise();
    }

    CompletableFuture<Answer> begin() {
      return CompletableFuture.completedFuture(
              new ArrayList<>(plan.parts().headMap(decider).keySet()))
          .thenCompose(this::prepareNext)
          .exceptionallyCompose(
              failure -> {
                giveUp();
                return CompletableFuture.failedFuture(failure);
              });
    }

    private CompletableFuture<Answer> prepareNext(List<Long> groups) {
      if (groups.isEmpty()) {
        return decide();
      }
      long group = groups.remove(0);
      TransactionPlan.Part part = plan.of(group);
      // It may be prepared although nobody has said so.
      prepared.add(group);
      Command prepare =
          new Command.Prepare(
              id,
              decider,
              part.checks(),
              part.steps(),
              cluster.catalog().featureLevel() >= Feature.POINT_IN_TIME.level());
      return send(group, Submission.of(prepare), asked.deadlineNanos())
          .thenCompose(
              applied -> {
                see(group, applied);
                Result result = applied.result();
                if (result instanceof Result.Prepared timed) {
                  preparedAt = Math.max(preparedAt, timed.time());
                  result = timed.done();
                }
                if (result instanceof Result.Transacted done) {
                  if (done.failedCheck() != Result.Transacted.ALL_HOLD) {
                    return failed(part.checkOf().get(done.failedCheck()));
                  }
                  take(part, done);
                  return prepareNext(groups);
                }
                return otherwise(applied.result());
              });
    }

    private void see(long group, Applied applied) {
      if (asked.context().readToken() != null) {
        seen = seen.merge(new ReadToken(Map.of(group, applied.index())));
      }
    }

    /** Takes note of what a group has answered: first what it has measured, then its steps. */
    private void take(TransactionPlan.Part part, Result.Transacted done) {
      int next = 0;
      for (int i = 0; i < part.checks().size(); i++) {
        if (isMeasured(part.checks().get(i))) {
          measured.merge(
              part.checkOf().get(i),
              (Result.Measured) done.results().get(next++),
              (a, b) -> new Result.Measured(a.count() + b.count(), a.digest() + b.digest()));
        }
      }
      for (int place : part.stepOf()) {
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
        if (!part.checkOf().contains(check) && !isAsMeasured(check)) {
          return failed(check);
        }
      }
      List<Precondition> checks = new ArrayList<>();
      for (int i = 0; i < part.checks().size(); i++) {
        Precondition check = part.checks().get(i);
        checks.add(
            isMeasured(check) ? rest((Precondition.OfRange) check, part.checkOf().get(i)) : check);
      }
      Command decide =
          new Command.Decide(
              id, prepared, refuted, checks, part.steps(), results, part.stepOf(), preparedAt);
      return send(decider, asked.submission(decide), asked.deadlineNanos())
          .thenCompose(
              applied -> {
                see(decider, applied);
                if (applied.result() instanceof Result.Transacted done) {
                  if (done.failedCheck() < REMEMBERED) {
                    return failed(part.checkOf().get(done.failedCheck()));
                  }
                  release(0);
                  return CompletableFuture.completedFuture(declined(done));
                }
                return otherwise(applied.result());
              });
    }

    /** Returns the answer of the attempt that a session remembers. */
    private Answer declined(Result.Transacted remembered) {
      int check = remembered.failedCheck();
      return answer(
          new Result.Transacted(check < REMEMBERED ? check : check - REMEMBERED, List.of()));
    }

    /** Ends with a decision, or begins again if somebody has given this up. */
    private CompletableFuture<Answer> otherwise(Result result) {
      if (result instanceof Result.Decided decided) {
        // An earlier attempt of the same call may have been decided, and this one must not be.
        release(decided.id().equals(id) ? decided.time() : 0);
        return CompletableFuture.completedFuture(answer(decided.done()));
      } else if (result instanceof Result.GivenUp) {
        release(0);
        return new Attempt(asked, request, decider, refuted).begin();
      } else if (result instanceof Result.Refused refused) {
        throw refused.toException();
      }
      throw new IllegalStateException("a part of a transaction came to " + result);
    }

    private Answer answer(Result.Transacted done) {
      return new Answer(done.toAnswer(request), seen);
    }

    /** Returns whether a range is as it must be that the last group has no part of. */
    private boolean isAsMeasured(int check) {
      Check.RangeUnchanged all = (Check.RangeUnchanged) request.checks().get(check);
      Result.Measured expected = new Result.Measured(all.count(), all.digest());
      return expected.equals(measured.get(check)) == (refuted == Result.Transacted.ALL_HOLD);
    }

    /** Returns what must be in the last group, if that in the others is known. */
    private Precondition rest(Precondition.OfRange check, int index) {
      Check.RangeUnchanged all = (Check.RangeUnchanged) request.checks().get(index);
      Result.Measured others = measured.getOrDefault(index, new Result.Measured(0, 0));
      return new Precondition.OfRange(
          check.keyspace(),
          check.range(),
          Math.max(0, all.count() - others.count()),
          all.digest() - others.digest(),
          refuted != Result.Transacted.ALL_HOLD);
    }

    /** A check does not hold: so it is the other branch's turn, if there is something in it. */
    private CompletableFuture<Answer> failed(int check) {
      release(0);
      if (refuted != Result.Transacted.ALL_HOLD) {
        // What did not hold does so again.
        return new Attempt(asked, request, decider, Result.Transacted.ALL_HOLD).begin();
      } else if (!request.otherwise().isEmpty()) {
        return new Attempt(asked, request, decider, check).begin();
      }
      Result.Transacted done = new Result.Transacted(check, List.of());
      return asked.context().session() == RequestContext.NO_SESSION
          ? CompletableFuture.completedFuture(answer(done))
          : send(
                  decider,
                  asked.submission(new Command.Decline(REMEMBERED + check)),
                  asked.deadlineNanos())
              .thenApply(
                  applied -> {
                    if (applied.result() instanceof Result.Refused refused) {
                      throw refused.toException();
                    }
                    return applied.result() instanceof Result.Decided decided
                        ? answer(decided.done())
                        : declined((Result.Transacted) applied.result());
                  });
    }

    /** Whether this was decided is not known: the group that decides says so, or that it is not. */
    private void giveUp() {
      stopCoordinating.run();
      if (!prepared.isEmpty()) {
        long deadline = clock.nanos() + TELLING.toNanos();
        var unused =
            submit(decider, new Command.Abort(id), deadline)
                .thenAccept(
                    applied ->
                        release(
                            applied.result() instanceof Result.Decided decided
                                ? decided.time()
                                : 0));
      }
    }

    /** Tells all who are prepared what was decided; if they do not hear, they will ask. */
    private void release(long time) {
      stopCoordinating.run();
      long deadline = clock.nanos() + TELLING.toNanos();
      CompletableFuture<?>[] told =
          prepared.stream()
              .map(group -> submit(group, new Command.Resolve(id, time), deadline))
              .toArray(CompletableFuture[]::new);
      prepared.clear();
      if (time != 0) {
        var unused = CompletableFuture.allOf(told).thenRun(() -> forget(decider, id));
      }
    }

    private CompletableFuture<Applied> submit(long group, Command command, long deadline) {
      return send(group, Submission.of(command), deadline);
    }
  }
}
