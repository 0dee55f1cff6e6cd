package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.hosting.HostedGroups;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.group.PeerHealth;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.cluster.shard.replica.Damage;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.TracedCommands;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests for a Raft shard to the local replica if that can serve them, and otherwise
 * to the leader or another healthy replica. While the shard has no leader, requests are queued and
 * retried.
 */
public final class RoutedShard implements Shard {
  /**
   * The dependencies that all Raft shards share.
   *
   * @param others calls replicas on other nodes
   * @param random generates session ids
   */
  public record Context(
      String self,
      HostedGroups groups,
      PeerHealth health,
      GroupLeaders leads,
      ShardCalls others,
      RetryQueue retries,
      QuorumView quorums,
      RandomSource random,
      Tracer tracer) {}

  /** The maximum wait of a remote poll for changes; short, because it cannot be cancelled. */
  private static final int REMOTE_WAIT_MILLIS = 500;

  /** How often the replicas are asked again to keep previous values for watches. */
  private static final Duration KEEP_PREVIOUS_INTERVAL = Duration.ofSeconds(20);

  private static final Duration KEEP_PREVIOUS_TIMEOUT = Duration.ofSeconds(1);

  private final long group;
  private final Supplier<List<String>> replicas;
  private final Context context;
  private final boolean localOnly;
  private final NodeSession session;
  private final BooleanSupplier isMisrouted = this::isMisrouted;
  private final RoutedShard here;

  /** When this node's last request to keep previous values is assumed to expire. */
  private volatile long previousUntilNanos;

  /** Creates a router. {@code replicas} supplies the names of other live nodes with a replica. */
  public RoutedShard(long group, Supplier<List<String>> replicas, Context context) {
    this.group = group;
    this.replicas = replicas;
    this.context = context;
    this.localOnly = false;
    this.session = new NodeSession(context.random);
    this.here = new RoutedShard(this);
  }

  /** Creates the non-forwarding view that {@link #here} returns. */
  private RoutedShard(RoutedShard other) {
    this.group = other.group;
    this.replicas = other.replicas;
    this.context = other.context;
    this.localOnly = true;
    this.session = other.session;
    this.here = this;
  }

  @Override
  public long group() {
    return group;
  }

  @Override
  public @Nullable String leader() {
    return context.leads.of(group);
  }

  @Override
  public Shard here() {
    return here;
  }

  /**
   * A request for the local leader does wait for a cutover, which takes less time than the client's
   * search for a leader.
   */
  private boolean isMisrouted() {
    return context.quorums.isRetired(group)
        || (localOnly && !leadsHere() && (leader() != null || !context.quorums.isInSplit(group)));
  }

  private boolean leadsHere() {
    GroupReplica local = context.groups.get(group);
    return local != null && local.member().leads();
  }

  @Override
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    boolean isRepeatable = isRepeatable(submission);
    if (isRepeatable || localOnly || submission.command() instanceof Command.RegisterSession) {
      return retry(
          (waited, earlier) -> submitOnce(submission, isRepeatable, waited, deadlineNanos),
          () -> isRepeatable,
          deadlineNanos);
    }
    NodeSession.Write write = session.new Write(submission.command());
    // Each attempt chooses again, because this node may hand over its leadership in between.
    // The copy keeps a cancellation from skipping the callback.
    return retry(
            (waited, earlier) ->
                write.attempt(
                    leadsHere(),
                    sent -> {
                      Submission next = sent.asExchange(submission.isExchange());
                      return submitOnce(next, !next.equals(submission), waited, deadlineNanos);
                    }),
            write::isInSession,
            deadlineNanos)
        .whenComplete((applied, failure) -> write.end())
        .copy();
  }

  @Override
  public boolean trySubmit(Submission write, long deadlineNanos, Completion completion) {
    GroupReplica local = context.groups.get(group);
    if (local == null || !local.member().leads()) {
      return false;
    }
    local.submitWrite(write, deadlineNanos, completion);
    return true;
  }

  /** Runs an attempt until the group is available. Only a repeatable one is retried in doubt. */
  private <T> CompletableFuture<T> retry(
      RetryQueue.Sender<T> attempt, BooleanSupplier isRepeatable, long deadlineNanos) {
    return context.retries.run(
        new RetryQueue.Task<>(
            attempt, isRepeatable, () -> context.quorums.noQuorumError(group), isMisrouted),
        deadlineNanos);
  }

  /**
   * Returns whether a command can safely be sent twice. A prepare needs a session for that, because
   * a late copy that arrives after the resolve would apply its writes again. A late copy of a
   * registration would revive an evicted session without its results.
   */
  private static boolean isRepeatable(Submission submission) {
    Command command = submission.command();
    return submission.session() != Submission.NO_SESSION
        || KeyspaceStateMachine.ignoresRole(command);
  }

  /** Makes one attempt, which times out early if the caller {@code mayRetry} a write in doubt. */
  private CompletableFuture<Applied> submitOnce(
      Submission submission, boolean mayRetry, long waitedNanos, long deadlineNanos) {
    GroupReplica local = context.groups.get(group);
    if (local != null && local.member().leads()) {
      return local.submit(submission, deadlineNanos);
    }
    String leader = localOnly ? null : leader();
    if (leader == null) {
      return unavailable();
    }
    long end =
        mayRetry ? context.retries.attemptDeadline(waitedNanos, deadlineNanos) : deadlineNanos;
    CompletableFuture<Applied> call = forward(leader, submission, end);
    return mayRetry || submission.command() instanceof Command.RegisterSession
        ? context.retries.abandonIf(isRerouted(leader), Outcome.IN_DOUBT, call)
        : call;
  }

  /** Returns whether the local replica gets no entries because its leader is behind a relay. */
  private boolean isCutOff(GroupReplica local) {
    return !local.member().leads() && context.leads.isRelayed(leader());
  }

  /** Returns a test of whether the leader has since been replaced, or needs a relay. */
  private BooleanSupplier isRerouted(String leader) {
    boolean wasRelayed = context.leads.isRelayed(leader);
    return () -> {
      String now = leader();
      return (now != null && !now.equals(leader))
          || (!wasRelayed && context.leads.isRelayed(leader));
    };
  }

  private CompletableFuture<Applied> forward(String leader, Submission submission, long end) {
    return submission.command() instanceof Command.Traced traced
        ? TracedCommands.record(
            context.tracer.begin(Span.Kind.CLIENT, "forward", traced.trace()),
            submission,
            traced,
            part -> context.others.submit(leader, group, part, end))
        : context.others.submit(leader, group, submission, end);
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    GroupReplica local = consistency == Consistency.SEQUENTIAL ? context.groups.get(group) : null;
    // Do not retry if the local replica lags behind the session: the caller tries another node.
    boolean isFinal = local != null && local.machine().isServing() && local.canServe(consistency);
    return context.retries.run(
        new RetryQueue.Task<>(
            (waited, earlier) -> readOnce(query, consistency, seen, waited, deadlineNanos),
            () -> true,
            () -> context.quorums.noQuorumError(group),
            isFinal ? () -> true : isMisrouted),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<ReadResult> readAt(
      String node, SnapshotQuery query, long deadlineNanos) {
    if (!node.equals(context.self)) {
      return context.others.read(node, group, query, Consistency.EVENTUAL, 0, deadlineNanos);
    }
    GroupReplica local = context.groups.get(group);
    return local == null
        ? CompletableFuture.failedFuture(HeldSnapshots.gone())
        : local.read(query, Consistency.EVENTUAL, 0, deadlineNanos);
  }

  @Override
  public CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query, long deadlineNanos) {
    boolean begins = query.from() == Query.ReadChanges.NOW;
    if (query.previous()
        && (begins
            || context.retries.deadlineAfter(KEEP_PREVIOUS_INTERVAL) - previousUntilNanos > 0)) {
      // Every replica must keep previous values, because a watch may resume on any of them.
      CompletableFuture<?> kept = keepPrevious(query, deadlineNanos);
      return begins
          ? kept.thenCompose(done -> poll(query, deadlineNanos))
          : poll(query, deadlineNanos);
    }
    return poll(query, deadlineNanos);
  }

  private CompletableFuture<?> keepPrevious(Query.ReadChanges query, long deadlineNanos) {
    previousUntilNanos = context.retries.deadlineAfter(KEEP_PREVIOUS_INTERVAL.multipliedBy(2));
    long end = Math.min(deadlineNanos, context.retries.deadlineAfter(KEEP_PREVIOUS_TIMEOUT));
    GroupReplica local = context.groups.get(group);
    if (local != null) {
      var _ = local.replica().changes(query.begin());
    }
    return CompletableFuture.allOf(
        replicas.get().stream()
            .map(node ->
                context.others.read(node, group, query.begin(), Consistency.EVENTUAL, 0, end))
            .map(asked -> asked.handle((done, failure) -> null))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Response.Changes.Part> poll(
      Query.ReadChanges query, long deadlineNanos) {
    GroupReplica local = context.groups.get(group);
    String leader = query.from() == Query.ReadChanges.NOW && !leadsHere() ? leader() : null;
    if (leader != null) {
      // Start at the leader: a lagging follower would report writes from before the watch began.
      return pollRemote(leader, query, context.retries.attemptDeadline(deadlineNanos))
          .exceptionallyCompose(failure -> pollLocalFirst(local, query, deadlineNanos));
    }
    return pollLocalFirst(local, query, deadlineNanos);
  }

  private CompletableFuture<Response.Changes.Part> pollLocalFirst(
      @Nullable GroupReplica local, Query.ReadChanges query, long deadlineNanos) {
    // A replica that is sick, behind or cut off from its leader may report no changes, so skip it.
    CompletableFuture<Response.Changes.Part> here =
        local == null
                || local.member().leader() == null
                || isCutOff(local)
                || (!local.canServe(Consistency.EVENTUAL) && healthyReplica() != null)
            ? unavailable()
            : local.replica().changes(query);
    if (!here.isCompletedExceptionally()) {
      return here;
    }
    int wait = Math.min(query.waitMillis(), REMOTE_WAIT_MILLIS);
    return changes(query.from(query.from(), wait), replicas.get(), deadlineNanos, here);
  }

  /** Polls each node in turn, because one may have a longer change history than another. */
  private CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query,
      List<String> nodes,
      long deadlineNanos,
      CompletableFuture<Response.Changes.Part> last) {
    if (nodes.isEmpty()) {
      return last;
    }
    CompletableFuture<Response.Changes.Part> next = pollRemote(nodes.get(0), query, deadlineNanos);
    return next.exceptionallyCompose(
        failure -> changes(query, nodes.subList(1, nodes.size()), deadlineNanos, next));
  }

  private CompletableFuture<Response.Changes.Part> pollRemote(
      String node, Query.ReadChanges query, long deadlineNanos) {
    return context
        .others
        .read(node, group, query, Consistency.EVENTUAL, 0, deadlineNanos)
        .thenApply(reading -> ((Response.Changes) reading.response()).parts().get(0));
  }

  /**
   * Returns the node that should serve a read instead of this one. Returns null if there is none,
   * or if it would do no better than the local replica.
   */
  private @Nullable String otherReader(boolean isLinearizable, @Nullable GroupReplica local) {
    String leader = leader();
    // An unknown leader normally means an election, but a sick replica may just not hear from it.
    boolean needsLeader =
        leader == null ? local == null || !local.health().isSick() : !isSick(leader);
    if (isLinearizable && !leadsHere() && needsLeader) {
      return leader;
    }
    String healthy = healthyReplica();
    if (healthy != null || (local != null && !local.replica().damage().isParked())) {
      return healthy;
    }
    // A parked leader hands over to a replica that still applies entries, if there is one.
    if (leader != null && !leadsHere() && (isLinearizable || local != null)) {
      return leader;
    }
    return isLinearizable || local != null
        ? null
        : replicas.get().stream().findFirst().orElse(null);
  }

  private boolean isSick(String node) {
    ReplicaHealth health = context.health.of(node, group);
    return health != null && health.isSick();
  }

  /** Returns another node with a healthy replica, preferably the leader, or null. */
  private @Nullable String healthyReplica() {
    List<String> healthy =
        replicas.get().stream()
            .filter(node -> context.health.of(node, group) == ReplicaHealth.HEALTHY)
            .toList();
    String leader = leader();
    return leader != null && healthy.contains(leader)
        ? leader
        : healthy.stream().findFirst().orElse(null);
  }

  private CompletableFuture<ReadResult> readOnce(
      Query query, Consistency consistency, long seen, long waitedNanos, long deadlineNanos) {
    if (localOnly && !leadsHere()) {
      return unavailable();
    }
    GroupReplica local = context.groups.get(group);
    boolean isLinearizable = consistency == Consistency.LINEARIZABLE;
    boolean servesHere =
        local != null && local.canServe(consistency) && !(isLinearizable && isCutOff(local));
    String node = servesHere ? null : otherReader(isLinearizable, local);
    if (local != null && node == null) {
      CompletableFuture<ReadResult> first = local.read(query, consistency, seen, deadlineNanos);
      CompletableFuture<ReadResult> read =
          local.member().leads()
              ? first
              : orAtLeader(first, query, consistency, seen, deadlineNanos);
      Damage damage = local.replica().damage();
      boolean mayFailHere =
          !damage.hasHealthyPeer() || damage.cause() != null || query instanceof SnapshotQuery;
      return mayFailHere ? orElsewhere(read, query, consistency, seen, deadlineNanos) : read;
    }
    if (node == null) {
      return unavailable();
    }
    long end = context.retries.attemptDeadline(waitedNanos, deadlineNanos);
    CompletableFuture<ReadResult> read =
        context.others.read(node, group, query, consistency, seen, end);
    return context.retries.abandonIf(
        isLinearizable && node.equals(leader())
            ? isRerouted(node)
            : () -> !replicas.get().contains(node),
        Outcome.NOT_APPLIED,
        query instanceof SnapshotQuery
            ? orElsewhere(read, query, consistency, seen, end)
            : orAtLeader(read, query, consistency, seen, deadlineNanos));
  }

  /**
   * Repeats a read that has found its keys locked on the leader, which learns first of their
   * release and can hold back new transactions. The leader gets all the time that is left.
   */
  private CompletableFuture<ReadResult> orAtLeader(
      CompletableFuture<ReadResult> first,
      Query query,
      Consistency consistency,
      long seen,
      long deadlineNanos) {
    return first.exceptionallyCompose(failure -> {
      String leader = leader();
      if (Failure.of(failure).code() != ErrorCode.CONFLICT
          || query instanceof SnapshotQuery
          || leader == null
          || leader.equals(context.self)
          || isSick(leader)) {
        return first;
      }
      return context.retries.abandonIf(
          () -> !leader.equals(leader()),
          Outcome.NOT_APPLIED,
          context.others.read(leader, group, query, consistency, seen, deadlineNanos));
    });
  }

  /**
   * Repeats a read that fails on damage on each other replica in turn. Even if none of them is
   * healthy, their damage is probably in other entries. The same goes for a snapshot for which one
   * node has no room.
   */
  private CompletableFuture<ReadResult> orElsewhere(
      CompletableFuture<ReadResult> first,
      Query query,
      Consistency consistency,
      long seen,
      long deadlineNanos) {
    return first.exceptionallyCompose(failure -> {
      CompletableFuture<ReadResult> result = first;
      KvException why = Failure.of(failure);
      boolean isOfReplica =
          TableReader.isUnreadable(why)
              || (query instanceof SnapshotQuery
                  && (why.code() == ErrorCode.NO_SPACE || why.code() == ErrorCode.OVERLOADED));
      for (String node : isOfReplica ? replicas.get() : List.<String>of()) {
        result =
            result.exceptionallyCompose(
                again -> context.others.read(node, group, query, consistency, seen, deadlineNanos));
      }
      return result;
    });
  }

  private <T> CompletableFuture<T> unavailable() {
    return Failure.unavailable(
        localOnly
            ? "this node is not the leader of group " + group
            : "group " + group + " has no known leader");
  }
}
