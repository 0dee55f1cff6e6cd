package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves the reads of one replica, as {@link LocalShard} describes them. Each {@linkplain
 * Query.Extent extent} has a queue of its own, so that a long count delays no get. Thread-safe.
 */
final class ReplicaReads {
  /**
   * How long a sequential read waits for this replica to catch up with its session. The leader
   * sends its commit index with every heartbeat, 100 ms apart.
   */
  private static final Duration SEQUENTIAL_TIMEOUT = Duration.ofMillis(300);

  private final long group;
  private final GroupParts parts;
  private final GroupMember member;
  private final Replica replica;
  private final ReplicaSnapshots snapshots;
  private final LoggedTime time;
  private final ReadQueue gets;
  private final Executor pages;
  private final Executor ranges;
  private final Executor polls;

  ReplicaReads(GroupParts parts, GroupMember member, Replica replica, ReplicaSnapshots snapshots) {
    this.snapshots = snapshots;
    this.group = member.id();
    this.parts = parts;
    this.member = member;
    this.replica = replica;
    this.time = new LoggedTime(parts, member, replica);
    this.gets = new ReadQueue(parts.platform());
    this.pages = parts.readThreads().newShare();
    this.ranges = new BoundedExecutor(parts.platform().scheduler()::execute, 1);
    this.polls = new BoundedExecutor(parts.platform().scheduler()::execute, 1);
  }

  ReadQueue gets() {
    return gets;
  }

  CompletableFuture<Long> readIndex() {
    return mapFailure(
        member.consensus().readIndex(),
        failure -> {
          KvException why = member.failureOf(failure);
          return KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
        });
  }

  /** Returns a future with the same result, whose failure is translated by {@code why}. */
  private static CompletableFuture<Long> mapFailure(
      CompletableFuture<Long> future, Function<Throwable, KvException> why) {
    CompletableFuture<Long> mapped = new CompletableFuture<>();
    var _ =
        future.whenComplete((index, failure) -> {
          if (failure == null) {
            mapped.complete(index);
          } else {
            mapped.completeExceptionally(why.apply(failure));
          }
        });
    return mapped;
  }

  Standing standing() {
    Standing standing = member.standing();
    if (standing.commitIndex() > 0) {
      member.consensus().announceCommits();
    }
    return standing;
  }

  /** Obtains the index that a linearizable read must wait for. */
  CompletableFuture<Long> acquireIndex() {
    return parts
        .rounds()
        .confirm(member)
        .thenCompose(index ->
            index == ReadRounds.UNCONFIRMED
                ? runRaftRound()
                : CompletableFuture.completedFuture(index));
  }

  private CompletableFuture<Long> runRaftRound() {
    if (member.leads()) {
      return readIndex();
    }
    NodeId leader = member.leader();
    if (leader == null) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(ErrorCode.UNAVAILABLE, "group " + group + " has no known leader"));
    }
    long deadline = parts.platform().clock().nanos() + ReadRounds.TIMEOUT.toNanos();
    return parts.peers().readIndex(leader.name(), group, deadline);
  }

  CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    Executor executor = executorFor(query);
    if (query instanceof Query.ReadChanges watched) {
      return poll(watched, executor, deadlineNanos);
    } else if (query instanceof Query.ReadKeys keys) {
      return replica.keys(keys, executor, deadlineNanos);
    } else if (query instanceof SnapshotQuery ofSnapshot
        && !(query instanceof SnapshotQuery.Take)) {
      return snapshots.serve(ofSnapshot, executor, deadlineNanos);
    }
    if (replica.damage().isParked() && consistency == Consistency.LINEARIZABLE) {
      return CompletableFuture.failedFuture(replica.damage().tryElsewhere());
    }
    if (query instanceof SnapshotQuery.Take take) {
      return snapshots.take(
          take,
          execution ->
              localRead(take, execution, deadlineNanos)
                  .linearizable(replica.linearizable(deadlineNanos)));
    }
    LocalRead read = localRead(query, KeyspaceStateMachine::read, deadlineNanos);
    return switch (consistency) {
      case LINEARIZABLE -> read.linearizable(replica.linearizable(deadlineNanos));
      case SEQUENTIAL -> read.sequential(sequential(seen, deadlineNanos));
      case EVENTUAL -> read.eventual(replica.sequential(0, deadlineNanos));
      default ->
          CompletableFuture.failedFuture(
              KvException.notApplied(
                  ErrorCode.UNSUPPORTED,
                  "a pool in raft mode does not support consistency %s; use LINEARIZABLE, SEQUENTIAL or EVENTUAL"
                      .formatted(consistency)));
    };
  }

  private LocalRead localRead(Query query, LocalRead.Execution execution, long deadlineNanos) {
    return new LocalRead(
        replica,
        member,
        time,
        parts.dropped(),
        query,
        execution,
        executorFor(query),
        parts.platform().clock(),
        deadlineNanos);
  }

  /**
   * Serves another node's watch. The caller is the thread that receives Raft messages, and
   * searching the history there for many watches would delay heartbeats until leaders step down.
   */
  private CompletableFuture<ReadResult> poll(
      Query.ReadChanges query, Executor executor, long deadlineNanos) {
    return CompletableFuture.completedFuture(query)
        .thenComposeAsync(queued -> changesUnlessLate(queued, deadlineNanos), executor)
        .thenApply(part ->
            new ReadResult(
                1, new Response.Changes(query.keyspace(), List.of(ResponseBudget.fit(part)))));
  }

  /** Skips a poll that its watch has already repeated, so that the queue cannot keep growing. */
  private CompletableFuture<Response.Changes.Part> changesUnlessLate(
      Query.ReadChanges query, long deadlineNanos) {
    if (deadlineNanos - parts.platform().clock().nanos() <= 0) {
      throw KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED,
          "group %s: a poll for changes timed out behind those of other watches; poll again"
              .formatted(group));
    }
    return replica.changes(query).thenApply(part -> unlessCutOff(query, part));
  }

  /** A replica without a leader cannot know that nothing has changed, so another one should say. */
  private Response.Changes.Part unlessCutOff(Query.ReadChanges query, Response.Changes.Part part) {
    if (part.changes().isEmpty() && query.waitMillis() > 0 && member.leader() == null) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "group " + group + " has no known leader; poll another replica");
    }
    return part;
  }

  private Executor executorFor(Query query) {
    return switch (query.extent()) {
      case KEY, KEYS -> gets;
      case PAGE -> pages;
      case RANGE -> ranges;
      case HISTORY -> polls;
    };
  }

  /** Waits only briefly, so that the client of a partitioned replica can try another one. */
  private CompletableFuture<Long> sequential(long seen, long deadlineNanos) {
    long timeout = parts.platform().clock().nanos() + SEQUENTIAL_TIMEOUT.toNanos();
    if (deadlineNanos - timeout <= 0) {
      return replica.sequential(seen, deadlineNanos);
    }
    return mapFailure(replica.sequential(seen, timeout), failure -> behind(seen, failure));
  }

  private KvException behind(long seen, Throwable failure) {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "group %s: this replica has applied entries up to %s, but the session has seen entry %s; try another replica"
            .formatted(group, replica.appliedIndex(), seen),
        failure);
  }
}
