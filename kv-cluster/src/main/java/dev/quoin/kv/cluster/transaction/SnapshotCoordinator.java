package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.ClusterData;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Takes one snapshot of any Raft groups. Thread-safe; never blocks.
 *
 * <p>A single group has one order of writes, so a linearizable read takes its snapshot.
 *
 * <p>Of several groups, it locks the ranges of each group like a transaction that only reads, in
 * the same order. Once all are locked, a replica of each group takes a snapshot and confirms that
 * its lock still holds. No range has changed since the last lock, so the snapshots show that
 * instant. Entries expire as of the latest time that any group has reached by then. Each group logs
 * that time first, so that none of them can return. The transaction is then aborted, as its groups
 * would do by themselves if this node failed.
 */
public final class SnapshotCoordinator {
  /** Groups release older locks anyway. */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);

  /** How long a prepare may be under way, by the cluster's clock. */
  private static final Duration PREPARE_TIMEOUT = Duration.ofSeconds(10);

  private static final TransactionId NO_TRANSACTION = new TransactionId(0, 0);

  /** The failures that concern only this attempt. */
  private static final Set<ErrorCode> TRANSIENT =
      Set.of(
          ErrorCode.CONFLICT,
          ErrorCode.HISTORY_GONE,
          ErrorCode.NOT_FOUND,
          ErrorCode.SESSION_EXPIRED,
          ErrorCode.CLOSED);

  /**
   * A snapshot.
   *
   * @param time a hybrid time that is no earlier than that of any part
   * @param nodes the node that holds each group's part
   * @param seen for each group, a log index that is no earlier than its part
   */
  public record Taken(TransactionId lock, long time, Map<Long, String> nodes, ReadToken seen) {}

  private final ClusterData cluster;
  private final Clock clock;
  private final AtomicLong numbers;

  public SnapshotCoordinator(ClusterData cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.numbers = new AtomicLong(KeyHash.of(Bytes.utf8("snapshots of " + cluster.node())));
  }

  /**
   * Takes a snapshot. Every failure is NOT_APPLIED.
   *
   * @param parts the ranges of each group, in the {@linkplain Lineage#order order} of locking
   * @param check a further check, which runs at or after the instant of the snapshot
   */
  public CompletableFuture<Taken> take(
      RequestContext context,
      SortedMap<Long, List<SnapshotQuery.Part>> parts,
      long lifetimeMillis,
      Supplier<CompletableFuture<?>> check) {
    boolean needsLocks = parts.size() != 1;
    return CompletableFuture.completedFuture(new Attempt(context, parts, lifetimeMillis))
        .thenCompose(it -> needsLocks ? it.takeUnderLocks(check) : it.takeByRead(check))
        .exceptionally(failure -> {
          KvException why = Failure.of(failure);
          throw KvException.notApplied(
              TRANSIENT.contains(why.code()) ? ErrorCode.UNAVAILABLE : why.code(),
              "cannot take a snapshot: " + why.getMessage(),
              why);
        });
  }

  /** Ends or renews a group's part of a snapshot, without waiting. The message may be lost. */
  public void send(SnapshotQuery query, long group, String node) {
    var _ =
        CompletableFuture.completedFuture(group)
            .thenCompose(it -> cluster.shard(it).readAt(node, query, cleanupDeadline()));
  }

  private long cleanupDeadline() {
    return clock.nanos() + CLEANUP_TIMEOUT.toNanos();
  }

  private final class Attempt {
    private final RequestContext context;
    private final SortedMap<Long, List<SnapshotQuery.Part>> parts;
    private final long lifetimeMillis;
    private final SnapshotQuery.Id id;
    private final List<Long> locked = new ArrayList<>();

    /** The hybrid time as of which entries expire. */
    private long time;

    private ReadToken seen = ReadToken.NOTHING;

    Attempt(
        RequestContext context,
        SortedMap<Long, List<SnapshotQuery.Part>> parts,
        long lifetimeMillis) {
      this.context = context;
      this.parts = parts;
      this.lifetimeMillis = lifetimeMillis;
      long notAfter =
          HybridLogicalClock.at(cluster.time().latestMillis() + PREPARE_TIMEOUT.toMillis());
      this.id =
          SnapshotQuery.Id.of(new TransactionId(notAfter, numbers.getAndIncrement()), context);
    }

    CompletableFuture<Taken> takeByRead(Supplier<CompletableFuture<?>> check) {
      long group = parts.firstKey();
      Query take = new SnapshotQuery.Take(id, partsOf(group), lifetimeMillis);
      return cluster
          .shard(group)
          .read(take, Consistency.LINEARIZABLE, 0, context.deadlineNanos())
          .thenCompose(result -> {
            if (result.response().equals(CompoundQuery.LOCKED)) {
              return new Attempt(context, parts, lifetimeMillis).takeUnderLocks(check);
            }
            SnapshotQuery.Opened opened = SnapshotQuery.Opened.of(result.response());
            time = opened.time();
            seen = seen.with(group, result.index());
            return check.get().thenApply(checked -> taken(Map.of(group, opened)));
          })
          .whenComplete((taken, failure) -> {
            if (failure != null) {
              discard(group);
            }
          });
    }

    CompletableFuture<Taken> takeUnderLocks(Supplier<CompletableFuture<?>> check) {
      return openAll(true, context.deadlineNanos()).thenCompose(tried -> lockAndOpen(check));
    }

    private CompletableFuture<Taken> lockAndOpen(Supplier<CompletableFuture<?>> check) {
      long now = clock.nanos();
      long deadline = now + Math.min(context.remainingNanos(now), LOCK_TIMEOUT.toNanos());
      Runnable stopCoordinating = cluster.coordinate(id.lock());
      CompletableFuture<?> locks = CompletableFuture.completedFuture(true);
      for (long group : parts.keySet()) {
        locks = locks.thenCompose(previous -> lock(group, deadline));
      }
      return locks
          .thenCompose(all -> openAll(true, deadline))
          .thenCompose(tried -> logTime(tried, deadline))
          .thenCompose(agreed -> check.get())
          .thenCompose(checked -> openAll(false, deadline))
          .thenApply(this::taken)
          .whenComplete((taken, failure) -> {
            stopCoordinating.run();
            locked.forEach(this::unlock);
            if (failure != null) {
              locked.forEach(this::discard);
            }
          });
    }

    private CompletableFuture<?> lock(long group, long deadlineNanos) {
      // Added before sending, because the prepare may succeed even if its response is lost.
      locked.add(group);
      List<Precondition> checks = partsOf(group).stream().map(SnapshotQuery.Part::lock).toList();
      Command prepare = new Command.Prepare(id.lock(), group, checks, List.of(), true);
      return cluster
          .shard(group)
          .submit(Submission.of(prepare), deadlineNanos)
          .thenAccept(applied -> {
            if (applied.result() instanceof Result.Refused refused) {
              throw refused.toException();
            } else if (applied.result() instanceof Result.Prepared prepared) {
              time = Math.max(time, prepared.time());
            } else {
              throw KvException.notApplied(
                  ErrorCode.UNAVAILABLE,
                  "group " + group + " accepts no locks at the moment, as during a split");
            }
          });
    }

    /** Advances the groups that have expiring entries to the snapshot's time. */
    private CompletableFuture<?> logTime(
        Map<Long, SnapshotQuery.Opened> tried, long deadlineNanos) {
      // An Advance would extend leases, and frequent snapshots would then keep them forever.
      Submission commit = Submission.of(new Command.Resolve(NO_TRANSACTION, time));
      List<CompletableFuture<?>> logged = new ArrayList<>();
      tried.forEach((group, trial) -> {
        if (trial.time() != 0
            && HybridLogicalClock.millis(trial.time()) < HybridLogicalClock.millis(time)) {
          logged.add(cluster.shard(group).submit(commit, deadlineNanos));
        }
      });
      return CompletableFuture.allOf(logged.toArray(CompletableFuture[]::new));
    }

    private Taken taken(Map<Long, SnapshotQuery.Opened> opened) {
      Map<Long, String> nodes = new TreeMap<>();
      opened.forEach((group, part) -> nodes.put(group, part.node()));
      return new Taken(id.lock(), time, nodes, seen);
    }

    private List<SnapshotQuery.Part> partsOf(long group) {
      return Objects.requireNonNull(parts.get(group));
    }

    CompletableFuture<Map<Long, SnapshotQuery.Opened>> openAll(
        boolean isTrial, long deadlineNanos) {
      Map<Long, CompletableFuture<ReadResult>> results = new TreeMap<>();
      for (long group : parts.keySet()) {
        Query open = new SnapshotQuery.Open(id, partsOf(group), lifetimeMillis, isTrial);
        results.put(
            group, cluster.shard(group).read(open, Consistency.LINEARIZABLE, 0, deadlineNanos));
      }
      return CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
          .thenApply(all -> {
            Map<Long, SnapshotQuery.Opened> opened = new TreeMap<>();
            results.forEach((group, result) ->
                opened.put(group, SnapshotQuery.Opened.of(result.join().response())));
            results.forEach((group, result) -> seen = seen.with(group, result.join().index()));
            opened.values().forEach(part -> time = Math.max(time, part.time()));
            return opened;
          });
    }

    private void unlock(long group) {
      Submission abort = Submission.of(new Command.Resolve(id.lock(), 0));
      var _ =
          CompletableFuture.completedFuture(group)
              .thenCompose(it -> cluster.shard(it).submit(abort, cleanupDeadline()));
    }

    private void discard(long group) {
      CatalogState.Group known = cluster.catalog().groups().get(group);
      if (known != null) {
        known.replicas().forEach(node -> send(new SnapshotQuery.Close(id), group, node));
      }
    }
  }
}
