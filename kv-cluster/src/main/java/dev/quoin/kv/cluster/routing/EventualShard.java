package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.shard.eventual.Stamps;
import dev.quoin.kv.cluster.shard.peer.EventualWrite;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests for an eventual shard. A write goes to the shard's coordinator, so that the
 * writes of a key keep their arrival order, or to another replica if the coordinator does not
 * respond.
 *
 * <p>A fast write may be sent twice, so it is stamped only once, by the client or else by this
 * node; a copy that arrives late then cannot override a later write. A strong write or a range
 * deletion is stamped by the replica. It is never resent once it is in doubt, and is rejected if it
 * arrives after its caller has timed out.
 */
public final class EventualShard implements Shard {
  /**
   * How long a fast write, or a read that the local replica can answer too, waits for a replica.
   */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(400);

  /** An upper bound on the clock skew between two nodes. */
  private static final Duration MAX_SKEW = Duration.ofSeconds(10);

  /** The dependencies of all eventual shards. {@code here} returns a local replica, or null. */
  public record Context(
      LongFunction<@Nullable LocalShard> here,
      EventualRing ring,
      ShardCalls others,
      Stamps stamps,
      CatalogView view,
      ClusterClock clock) {}

  private final long group;
  private final Supplier<List<String>> replicas;
  private final Context context;
  private final boolean localOnly;
  private final long clientStamp;

  /** Creates a router. {@code replicas} supplies the names of other live nodes with a replica. */
  public EventualShard(long group, Supplier<List<String>> replicas, Context context) {
    this(group, replicas, context, false, RequestContext.NO_STAMP);
  }

  private EventualShard(
      long group,
      Supplier<List<String>> replicas,
      Context context,
      boolean localOnly,
      long clientStamp) {
    this.group = group;
    this.replicas = replicas;
    this.context = context;
    this.localOnly = localOnly;
    this.clientStamp = clientStamp;
  }

  @Override
  public long group() {
    return group;
  }

  @Override
  public boolean isEventual() {
    return true;
  }

  @Override
  public @Nullable String leader() {
    return context.ring.primary(group);
  }

  @Override
  public Shard here() {
    return new EventualShard(group, replicas, context, true, clientStamp);
  }

  @Override
  public Shard stamped(long stamp) {
    return new EventualShard(group, replicas, context, localOnly, stamp);
  }

  @Override
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    return submit(submission, false, deadlineNanos);
  }

  @Override
  public CompletableFuture<Applied> submitStrongly(Submission submission, long deadlineNanos) {
    return submit(submission, true, deadlineNanos);
  }

  private CompletableFuture<Applied> submit(
      Submission submission, boolean strong, long deadlineNanos) {
    if (submission.command() instanceof Command.RegisterSession) {
      // Eventual shards need no sessions: the stamp makes a repeated write harmless.
      return CompletableFuture.completedFuture(new Applied(0, new Result.Done()));
    }
    Command command =
        submission.command() instanceof Command.Traced traced
            ? traced.command()
            : submission.command();
    // There is no replicated log, so the index is 0.
    return write(command, strong, deadlineNanos)
        .thenApply(applied -> new Applied(0, applied.result()));
  }

  private CompletableFuture<Applied> write(Command command, boolean strong, long deadlineNanos) {
    boolean isRepeatable = !strong && !(command instanceof DeleteRangeOperation);
    Duration timeout = Duration.ofNanos(deadlineNanos - context.clock.nanos());
    Duration maxAge = context.stamps.timing().maxAge();
    if (clientStamp != RequestContext.NO_STAMP) {
      checkClientStamp(isRepeatable ? maxAge : timeout.plus(MAX_SKEW));
    }
    boolean isStamped = isRepeatable && clientStamp != RequestContext.NO_STAMP;
    EventualWrite.Mode mode = strong ? EventualWrite.Mode.STRONG : EventualWrite.Mode.FAST;
    long now = context.stamps.now();
    long after = now;
    if (!isRepeatable && clientStamp != RequestContext.NO_STAMP) {
      // The write must be later than the client's earlier ones, which this node may not have seen.
      after = strong ? Math.max(now, clientStamp) : clientStamp;
      now = Math.max(now, clientStamp);
    }
    LocalShard local = context.here.apply(group);
    String primary = leader();
    // A client that stamps its writes chooses the replica itself.
    if (local != null && (isStamped || primary == null || primary.equals(context.ring.node()))) {
      return local.write(
          isStamped
              ? EventualWrite.stamped(command, clientStamp)
              : new EventualWrite(command, mode, after, Long.MAX_VALUE),
          deadlineNanos);
    } else if (localOnly || primary == null) {
      return unavailable();
    }
    Forwarding forwarding = new Forwarding(primary, local, isRepeatable, deadlineNanos);
    if (isStamped) {
      return forwarding.send(EventualWrite.stamped(command, clientStamp));
    } else if (isRepeatable) {
      return forwarding.stampAndSend(command, true);
    }
    Duration validity = min(timeout, maxAge).plus(MAX_SKEW).plusMillis(context.clock.leadMillis());
    return forwarding.send(
        new EventualWrite(command, mode, after, now + HybridLogicalClock.at(validity.toMillis())));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void checkClientStamp(Duration maxAge) {
    long millis = HybridLogicalClock.millis(clientStamp);
    long latest =
        Math.max(context.clock.latestMillis(), HybridLogicalClock.millis(context.stamps.now()));
    if (context.clock.wallMillis() - millis > maxAge.toMillis()
        || millis - latest > MAX_SKEW.toMillis()) {
      throw KvException.notApplied(
          ErrorCode.SESSION_EXPIRED,
          "the write is stamped %s, but the cluster's time is %s; fetch the shard map again"
              .formatted(
                  Instant.ofEpochMilli(millis), Instant.ofEpochMilli(context.clock.wallMillis())));
    }
  }

  /** Sends a write to the coordinator, then to the local replica or else to the other replicas. */
  private final class Forwarding {
    private final List<String> nodes = new ArrayList<>();
    private final @Nullable LocalShard local;
    private final boolean isRepeatable;
    private final long deadlineNanos;

    /** The combined outcome of the attempts before the current one. */
    private Outcome earlier = Outcome.NOT_APPLIED;

    Forwarding(
        String primary, @Nullable LocalShard local, boolean isRepeatable, long deadlineNanos) {
      this.local = local;
      this.isRepeatable = isRepeatable;
      this.deadlineNanos = deadlineNanos;
      nodes.add(primary);
      if (local == null) {
        replicas.get().stream().filter(node -> !node.equals(primary)).forEach(nodes::add);
      }
    }

    /**
     * Stamps and sends a write. This node's clock may be behind a write that finished before this
     * one began. If the write loses and no copy is in doubt, it is stamped once more, above the
     * winner. A write that also beats the second stamp is concurrent.
     */
    CompletableFuture<Applied> stampAndSend(Command command, boolean mayRestamp) {
      long stamp = context.stamps.reserve();
      return send(EventualWrite.stamped(command, stamp))
          .thenCompose(applied -> {
            if (!(applied.result() instanceof Result.ConditionFailed)) {
              return CompletableFuture.completedFuture(applied);
            } else if (mayRestamp && earlier == Outcome.NOT_APPLIED) {
              // A batch has already stored the keys that had no newer write.
              earlier = command instanceof BatchOperation ? Outcome.IN_DOUBT : earlier;
              return stampAndSend(command, false);
            }
            Result overwritten =
                command instanceof DeleteOperation
                    ? new Result.Deleted(0, false)
                    : new Result.Written(new Version(stamp, 0));
            return CompletableFuture.completedFuture(new Applied(stamp, overwritten));
          });
    }

    CompletableFuture<Applied> send(EventualWrite write) {
      return send(write, 0)
          .exceptionallyCompose(failure ->
              CompletableFuture.failedFuture(Outcomes.after(earlier, Failure.of(failure))));
    }

    private CompletableFuture<Applied> send(EventualWrite write, int attempt) {
      if (attempt == nodes.size() && local != null) {
        return local.write(write, deadlineNanos);
      }
      return context
          .others
          .write(
              nodes.get(attempt),
              group,
              write,
              isRepeatable ? attemptDeadline(write, deadlineNanos) : deadlineNanos)
          .thenApply(applied -> {
            context.stamps.observe(applied.index());
            return applied;
          })
          .exceptionallyCompose(failure -> {
            KvException why = Failure.of(failure);
            boolean isLast = attempt + 1 == nodes.size() && local == null;
            if (isLast
                || !(why.code().isRetryable() || why.code() == ErrorCode.NO_SPACE)
                || !(why.outcome() == Outcome.NOT_APPLIED || isRepeatable)) {
              return CompletableFuture.failedFuture(why);
            }
            earlier = Outcomes.combine(earlier, why.outcome());
            return send(isRepeatable ? next(write) : write, attempt + 1);
          });
    }

    /**
     * Returns the copy for the next replica. Unless the sender stamped the write, its stamp must
     * exceed any stamp that the previous copy can get.
     */
    private static EventualWrite next(EventualWrite write) {
      return write.mode() == EventualWrite.Mode.STAMPED
          ? write
          : new EventualWrite(write.command(), write.mode(), write.until(), Long.MAX_VALUE);
    }
  }

  /** Gives a write one more timeout per MiB, but leaves half of the time for other replicas. */
  private long attemptDeadline(EventualWrite write, long deadlineNanos) {
    long deadline = attemptDeadline(deadlineNanos);
    long mebibytes = WriteCost.of(write.command()).logEntryBytes() >> 20;
    return deadline
        + Math.min(mebibytes * ATTEMPT_TIMEOUT.toNanos(), (deadlineNanos - deadline) / 2);
  }

  private long attemptDeadline(long deadlineNanos) {
    long attemptDeadline = context.clock.nanos() + ATTEMPT_TIMEOUT.toNanos();
    return deadlineNanos - attemptDeadline < 0 ? deadlineNanos : attemptDeadline;
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    Function<String, CompletableFuture<ReadResult>> forward =
        node -> context.others.read(node, group, query, consistency, seen, deadlineNanos);
    LocalShard local = context.here.apply(group);
    String primary = leader();
    if (local == null || !local.isFilled()) {
      List<String> nodes = new ArrayList<>(replicas.get());
      if (primary != null && nodes.remove(primary)) {
        nodes.addFirst(primary);
      }
      if (nodes.isEmpty()) {
        return Failure.unavailable(
            "group " + group + " has no reachable replica with a complete copy");
      }
      return orNext(forward.apply(nodes.removeFirst()), () -> nodes, forward);
    } else if (primary != null
        && context.ring.hasBetterReplica(group)
        && !primary.equals(context.ring.node())) {
      // The local replica has missed writes, so it answers only if the coordinator does not.
      return orNext(
          context
              .others
              .read(primary, group, query, consistency, seen, attemptDeadline(deadlineNanos))
              .exceptionallyCompose(failure -> local.read(query, consistency, seen, deadlineNanos)),
          replicas,
          forward);
    }
    return orNext(local.read(query, consistency, seen, deadlineNanos), replicas, forward);
  }

  /**
   * Asks further nodes in turn if a read fails for a reason of its replica. That may be silent,
   * unfilled, damaged or closed for its rebuild before its heartbeat says so.
   */
  private static CompletableFuture<ReadResult> orNext(
      CompletableFuture<ReadResult> first,
      Supplier<List<String>> nodes,
      Function<String, CompletableFuture<ReadResult>> forward) {
    return first.exceptionallyCompose(failure -> {
      KvException why = Failure.of(failure);
      boolean isOfReplica =
          TableReader.isUnreadable(why)
              || why.code() == ErrorCode.CLOSED
              || why.code() == ErrorCode.UNAVAILABLE;
      CompletableFuture<ReadResult> result = first;
      for (String node : isOfReplica ? nodes.get() : List.<String>of()) {
        result = result.exceptionallyCompose(again -> forward.apply(node));
      }
      return result.exceptionallyCompose(last -> first);
    });
  }

  @Override
  public CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query, long deadlineNanos) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(
            ErrorCode.UNSUPPORTED,
            "watches are not supported in an eventual pool, whose changes are unordered; use a raft"
                + " pool"));
  }

  private <T> CompletableFuture<T> unavailable() {
    return Failure.unavailable(
        localOnly
            ? "this node is not the coordinator of group " + group
            : "group " + group + " has no reachable replica");
  }
}
