package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.session.SessionWindow;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the steps of range deletions. A step deletes the first entries of the range in each
 * shard, atomically per shard. All shards get the same sequence number, so a retry of the step
 * deletes nothing more. Thread-safe.
 *
 * <p>A session may be open on only some of the shards. The count of a step that those had applied
 * would be lost with the session, so an empty step first checks it on all of them.
 *
 * <p>An eventual shard that counts no entry may still have stored a range tombstone, which deletes
 * entries on its other replicas. Once one such shard has executed a step, the failure of another
 * therefore leaves the step in doubt, and the client cannot repeat it.
 */
final class RangeDeletions {
  /** The maximum number of entries that a shard deletes in one step, while other writes wait. */
  static final int REMOVED_PER_STEP = 1024;

  /** No client reaches this sequence number. */
  private static final long CHECK_SEQUENCE = Long.MAX_VALUE;

  private static final KeyRange NO_KEYS = new KeyRange(Bytes.utf8("-"), Bytes.utf8("-"));

  /**
   * How often, and after what pause, an eventual shard that has rejected its part is asked again.
   */
  private static final int MAX_RETRIES = 10;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final Shards shards;
  private final Clock clock;
  private final Scheduler scheduler;

  private record Step(long session, long sequence, String keyspace) {}

  /**
   * The step that continues the latest unfinished deletion, and so needs no check. Concurrent
   * deletions displace each other, which only costs more checks.
   */
  private final AtomicReference<@Nullable Step> expected = new AtomicReference<>();

  RangeDeletions(Shards shards, Clock clock, Scheduler scheduler) {
    this.shards = shards;
    this.clock = clock;
    this.scheduler = scheduler;
  }

  CompletableFuture<Answer> step(RoutingContext routing, Request.DeleteRange delete) {
    KeyspaceRoute keyspace = routing.keyspace(delete.keyspace());
    List<Shard> targets = routing.map().shards(keyspace, delete.range());
    Command command =
        new DeleteRangeOperation(keyspace.number(), delete.range(), REMOVED_PER_STEP, true);
    if (targets.size() == 1) {
      return shards
          .writeOne(routing, targets.get(0), delete, command)
          .exceptionallyCompose(RangeDeletions::ofThisAttempt);
    }
    // A client that stamps its writes knows the other nodes. If this one is cut off from a shard,
    // it begins nothing, so that the client may try them.
    if (shards.isEventual(keyspace.pool())
        && routing.context().stamp() != RequestContext.NO_STAMP) {
      for (Shard target : targets) {
        if (!shards.hasLeader(target)) {
          return Failure.unavailable("group " + target.group() + " has no reachable replica");
        }
      }
    }
    return checkSession(routing, targets, delete)
        .thenCompose(open -> writeAll(routing, targets, delete, command))
        .thenApply(answer -> {
          if (((Response.Removed) answer.response()).more()) {
            RequestContext done = routing.context();
            expected.set(new Step(done.session(), done.sequence() + 1, delete.keyspace()));
          }
          return answer;
        });
  }

  /**
   * Reports an unknown session as NOT_APPLIED. A client whose map is old may not know that the
   * range has one shard. It would take IN_DOUBT to mean that others have executed the step, and not
   * resend it in a new session.
   */
  private static CompletableFuture<Answer> ofThisAttempt(Throwable failure) {
    KvException why = Failure.of(failure);
    return CompletableFuture.failedFuture(
        Outcomes.ofAttempt(why) == why.outcome()
            ? failure
            : KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why));
  }

  private CompletableFuture<?> checkSession(
      RoutingContext routing, List<Shard> targets, Request.DeleteRange delete) {
    long session = routing.context().session();
    if (session == RequestContext.NO_SESSION
        || new Step(session, routing.context().sequence(), delete.keyspace())
            .equals(expected.getAndSet(null))) {
      return CompletableFuture.completedFuture(null);
    }
    SessionWindow.checkSequence(routing.context());
    Command empty =
        new DeleteRangeOperation(routing.keyspace(delete.keyspace()).number(), NO_KEYS, 1);
    return writeAll(routing.withSequence(CHECK_SEQUENCE), targets, delete, empty)
        .exceptionally(failure -> {
          KvException why = Failure.of(failure);
          throw KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
        });
  }

  /** Each shard crosses a split on its own, because the others may have deleted their share. */
  private CompletableFuture<Answer> writeAll(
      RoutingContext routing, List<Shard> targets, Request.DeleteRange delete, Command command) {
    Cutovers cutovers = shards.cutovers();
    KeyspaceRoute keyspace = routing.keyspace(delete.keyspace());
    if (shards.isEventual(keyspace.pool())) {
      return sum(
          targets,
          true,
          shard ->
              retried(routing, MAX_RETRIES, () -> shards.write(routing, shard, delete, command)));
    }
    return sum(
        targets,
        false,
        shard ->
            cutovers.across(
                routing,
                now ->
                    now.map().epoch() == routing.map().epoch()
                        ? shards.write(now, shard, delete, command)
                        : writeAll(
                            now,
                            cutovers.successors(now.map(), keyspace, shard),
                            delete,
                            command)));
  }

  private CompletableFuture<Answer> retried(
      RoutingContext routing, int retries, Supplier<CompletableFuture<Answer>> attempt) {
    return attempt
        .get()
        .exceptionallyCompose(failure -> {
          KvException why = Failure.of(failure);
          boolean mayPass = why.outcome() == Outcome.NOT_APPLIED && why.code().isRetryable();
          boolean hasTime = routing.deadlineNanos() - clock.nanos() > 2 * RETRY_PAUSE.toNanos();
          if (retries == 0 || !mayPass || !hasTime) {
            return CompletableFuture.failedFuture(why);
          }
          CompletableFuture<Boolean> paused = new CompletableFuture<>();
          var _ = scheduler.schedule(() -> paused.complete(true), RETRY_PAUSE);
          return paused.thenCompose(over -> retried(routing, retries - 1, attempt));
        });
  }

  private static CompletableFuture<Answer> sum(
      List<Shard> targets, boolean isEventual, Function<Shard, CompletableFuture<Answer>> delete) {
    // A shard that throws fails only its own part.
    List<CompletableFuture<Answer>> parts =
        targets.stream()
            .map(shard -> CompletableFuture.completedFuture(shard).thenCompose(delete))
            .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .handle((all, failed) -> sum(parts, isEventual));
  }

  private static Answer sum(List<CompletableFuture<Answer>> parts, boolean isEventual) {
    List<Answer> answers = new ArrayList<>();
    long count = 0;
    boolean more = false;
    Outcome outcome = Outcome.NOT_APPLIED;
    KvException failure = null;
    for (CompletableFuture<Answer> part : parts) {
      try {
        answers.add(part.join());
        Response.Removed removed = (Response.Removed) part.join().response();
        count += removed.count();
        more |= removed.more();
      } catch (CompletionException e) {
        outcome = Outcomes.combine(outcome, Outcomes.ofAttempt(Failure.of(e)));
        failure = Outcomes.stronger(failure, Failure.of(e));
      }
    }
    if (failure != null && isEventual && count > 0 && outcome == Outcome.NOT_APPLIED) {
      // The next step asks the failed shards again. In a Raft pool, one of them may have applied
      // an earlier copy of this step, whose count would be lost.
      more = true;
    } else if (failure != null) {
      if (isEventual && !answers.isEmpty()) {
        outcome = Outcomes.combine(outcome, Outcome.IN_DOUBT);
      }
      throw Outcomes.after(count > 0 ? Outcome.PARTIAL : outcome, failure);
    }
    return new Answer(new Response.Removed(count, more), AnswerCollector.seen(answers));
  }
}
