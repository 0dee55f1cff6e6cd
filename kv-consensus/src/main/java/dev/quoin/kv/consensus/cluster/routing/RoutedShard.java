package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.cluster.hosting.HostedGroups;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.peer.ShardCalls;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.TracedCommands;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A shard that is reached by this node's replica where that can do it, and over the node that leads
 * it otherwise. While nobody does, its requests wait for a while.
 */
public final class RoutedShard implements Shard {
  /**
   * What all shards go by.
   *
   * @param groups the replicas that are here
   * @param leads who leads
   * @param others the replicas of other nodes
   * @param attempts where requests wait for a leader
   * @param majorities whether it is in vain to wait for one
   * @param random draws the numbers of sessions
   * @param tracer records what is sent on
   */
  public record Context(
      HostedGroups groups,
      GroupLeaders leads,
      ShardCalls others,
      RetryQueue attempts,
      QuorumView majorities,
      RandomSource random,
      Tracer tracer) {}

  /** How long the group may take to register this node's own session. */
  private static final Duration REGISTERING = Duration.ofSeconds(5);

  /** Nobody can tell another node that he waits no more. */
  private static final int REMOTE_WAIT_MILLIS = 500;

  /** Before others stop to keep previous values, they are asked again. */
  private static final Duration PREVIOUS = Duration.ofSeconds(20);

  private static final Duration SOON = Duration.ofSeconds(1);

  private final long group;
  private final Supplier<List<String>> replicas;
  private final Context ways;
  private final boolean hereOnly;
  private final NodeSession session;

  /** Until when the other replicas keep previous values, as far as this node has asked them to. */
  private volatile long previousUntilNanos;

  /**
   * Makes the way to a shard.
   *
   * @param replicas names the other nodes that have a replica and are there
   */
  public RoutedShard(long group, Supplier<List<String>> replicas, Context ways) {
    this.group = group;
    this.replicas = replicas;
    this.ways = ways;
    this.hereOnly = false;
    this.session = new NodeSession(ways.random, this::register);
  }

  /** Makes the same way, which ends here. */
  private RoutedShard(RoutedShard other) {
    this.group = other.group;
    this.replicas = other.replicas;
    this.ways = other.ways;
    this.hereOnly = true;
    this.session = other.session;
  }

  @Override
  public long group() {
    return group;
  }

  @Override
  public @Nullable String leader() {
    return ways.leads.of(group);
  }

  @Override
  public Shard here() {
    return new RoutedShard(this);
  }

  private boolean leadsHere() {
    GroupReplica own = ways.groups.get(group);
    return own != null && own.member().leads();
  }

  @Override
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    if (hereOnly) {
      return leadsHere() ? submitOnce(submission, false, deadlineNanos) : nobody();
    }
    if (isRepeatable(submission) || leadsHere()) {
      return insist(submission, deadlineNanos);
    }
    return relay(submission, deadlineNanos);
  }

  /** Sends on a write without a session in this node's own, so that it can be asked again. */
  private CompletableFuture<Applied> relay(Submission submission, long deadlineNanos) {
    Submission placed = session.place(submission);
    if (placed.session() == Submission.NO_SESSION) {
      return insist(submission, deadlineNanos);
    }
    AtomicInteger attempts = new AtomicInteger();
    return insist(placed, deadlineNanos, attempts)
        .whenComplete((applied, failure) -> session.end(placed))
        .thenCompose(
            applied -> {
              if (!(applied.result() instanceof Result.Refused refused)
                  || refused.code() != ErrorCode.SESSION_EXPIRED) {
                return CompletableFuture.completedFuture(applied);
              }
              session.expired(placed);
              // What became of an earlier attempt is known to nobody then.
              return attempts.get() > 1
                  ? CompletableFuture.completedFuture(applied)
                  : insist(submission, deadlineNanos);
            });
  }

  private CompletableFuture<?> register(Submission registration) {
    return insist(registration, ways.attempts.until(REGISTERING));
  }

  private CompletableFuture<Applied> insist(Submission submission, long deadlineNanos) {
    return insist(submission, deadlineNanos, new AtomicInteger());
  }

  /** Has a command carried out once a node leads; one with a place in a session is asked again. */
  private CompletableFuture<Applied> insist(
      Submission submission, long deadlineNanos, AtomicInteger attempts) {
    boolean isRepeatable = isRepeatable(submission);
    return ways.attempts.run(
        new RetryQueue.Task<>(
            () -> {
              attempts.incrementAndGet();
              return submitOnce(submission, isRepeatable, deadlineNanos);
            },
            isRepeatable,
            () -> ways.majorities.missing(group)),
        deadlineNanos);
  }

  /** A prepare needs a session: after its resolve, a late copy would apply its writes again. */
  private static boolean isRepeatable(Submission submission) {
    Command command = submission.command();
    return submission.session() != Submission.NO_SESSION
        || command instanceof Command.RegisterSession
        || command instanceof Command.Abort
        || command instanceof Command.Resolve
        || command instanceof Command.Forget;
  }

  private CompletableFuture<Applied> submitOnce(
      Submission submission, boolean isRepeatable, long deadlineNanos) {
    GroupReplica own = ways.groups.get(group);
    if (own != null && own.member().leads()) {
      return own.submit(submission, deadlineNanos);
    }
    String leader = leader();
    if (leader == null) {
      return nobody();
    }
    if (!isRepeatable) {
      return forward(leader, submission, deadlineNanos);
    }
    boolean wasDetoured = ways.leads.isDetoured(leader);
    return ways.attempts.abandonIf(
        () -> isReplaced(leader) || (!wasDetoured && ways.leads.isDetoured(leader)),
        forward(leader, submission, ways.attempts.timeout(deadlineNanos)));
  }

  /** Returns whether a replica here is cut off from a leader that is still reached by a detour. */
  private boolean isCutOff(GroupReplica own) {
    return !own.member().leads() && ways.leads.isDetoured(leader());
  }

  private boolean isReplaced(String leader) {
    String now = leader();
    return now != null && !now.equals(leader);
  }

  private CompletableFuture<Applied> forward(String leader, Submission submission, long end) {
    return submission.command() instanceof Command.Traced traced
        ? TracedCommands.record(
            ways.tracer.begin(Span.Kind.CLIENT, "forward", traced.trace()),
            submission,
            traced,
            part -> ways.others.submit(leader, group, part, end))
        : ways.others.submit(leader, group, submission, end);
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    if (hereOnly && consistency == Consistency.LINEARIZABLE) {
      return leadsHere() ? readOnce(query, consistency, seen, deadlineNanos) : nobody();
    }
    if (consistency == Consistency.SEQUENTIAL && ways.groups.get(group) != null) {
      // Where it is too far behind its caller asks another node, which no waiting here is worth.
      return readOnce(query, consistency, seen, deadlineNanos);
    }
    return ways.attempts.run(
        new RetryQueue.Task<>(
            () -> readOnce(query, consistency, seen, deadlineNanos),
            true,
            () -> ways.majorities.missing(group)),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query, long deadlineNanos) {
    boolean begins = query.from() == Query.ReadChanges.NOW;
    if (query.previous() && (begins || ways.attempts.until(PREVIOUS) - previousUntilNanos > 0)) {
      // Whoever watches may go on at any of them.
      CompletableFuture<?> kept = keepPrevious(query, deadlineNanos);
      return begins
          ? kept.thenCompose(done -> find(query, deadlineNanos))
          : find(query, deadlineNanos);
    }
    return find(query, deadlineNanos);
  }

  private CompletableFuture<?> keepPrevious(Query.ReadChanges query, long deadlineNanos) {
    previousUntilNanos = ways.attempts.until(PREVIOUS.multipliedBy(2));
    long soon = Math.min(deadlineNanos, ways.attempts.until(SOON));
    GroupReplica own = ways.groups.get(group);
    if (own != null) {
      var unused = own.replica().changes(query.begin());
    }
    return CompletableFuture.allOf(
        replicas.get().stream()
            .map(
                node -> ways.others.read(node, group, query.begin(), Consistency.EVENTUAL, 0, soon))
            .map(asked -> asked.handle((done, failure) -> null))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Response.Changes.Part> find(
      Query.ReadChanges query, long deadlineNanos) {
    GroupReplica own = ways.groups.get(group);
    String leader = query.from() == Query.ReadChanges.NOW && !leadsHere() ? leader() : null;
    if (leader != null) {
      // Replicas may be behind, and would tell what was acknowledged before the watch began.
      return ask(leader, query, ways.attempts.timeout(deadlineNanos))
          .exceptionallyCompose(failure -> findHere(own, query, deadlineNanos));
    }
    return findHere(own, query, deadlineNanos);
  }

  private CompletableFuture<Response.Changes.Part> findHere(
      @Nullable GroupReplica own, Query.ReadChanges query, long deadlineNanos) {
    // One that has lost the others would have nothing to tell, for as long as that lasts.
    CompletableFuture<Response.Changes.Part> here =
        own == null || own.member().leader() == null || isCutOff(own)
            ? nobody()
            : own.replica().changes(query);
    if (!here.isCompletedExceptionally()) {
      return here;
    }
    int wait = Math.min(query.waitMillis(), REMOTE_WAIT_MILLIS);
    return changes(query.waiting(wait), replicas.get(), deadlineNanos, here);
  }

  /** Asks one node after the other: who has been there for longer knows more. */
  private CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query,
      List<String> nodes,
      long deadlineNanos,
      CompletableFuture<Response.Changes.Part> last) {
    if (nodes.isEmpty()) {
      return last;
    }
    CompletableFuture<Response.Changes.Part> next = ask(nodes.get(0), query, deadlineNanos);
    return next.exceptionallyCompose(
        failure -> changes(query, nodes.subList(1, nodes.size()), deadlineNanos, next));
  }

  private CompletableFuture<Response.Changes.Part> ask(
      String node, Query.ReadChanges query, long deadlineNanos) {
    return ways.others
        .read(node, group, query, Consistency.EVENTUAL, 0, deadlineNanos)
        .thenApply(reading -> ((Response.Changes) reading.response()).parts().get(0));
  }

  private @Nullable String anyReplica() {
    List<String> present = replicas.get();
    return present.isEmpty() ? null : present.get(0);
  }

  private CompletableFuture<ReadResult> readOnce(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    GroupReplica own = ways.groups.get(group);
    boolean waitsInVain =
        own != null && (isCutOff(own) || (own.lacksRoom() && !own.member().leads()));
    if (own != null && !(waitsInVain && consistency == Consistency.LINEARIZABLE)) {
      return own.read(query, consistency, seen, deadlineNanos);
    }
    String node = consistency == Consistency.LINEARIZABLE ? leader() : anyReplica();
    return node == null
        ? nobody()
        : ways.others.read(
            node, group, query, consistency, seen, ways.attempts.timeout(deadlineNanos));
  }

  private <T> CompletableFuture<T> nobody() {
    return Failure.unavailable("nobody is known to lead group " + group);
  }
}
