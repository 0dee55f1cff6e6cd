package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.cluster.hosting.EventualRing;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.ClusterClock;
import dev.quoin.kv.consensus.eventual.Stamps;
import dev.quoin.kv.consensus.peer.EventualWrite;
import dev.quoin.kv.consensus.peer.LocalShard;
import dev.quoin.kv.consensus.peer.ShardCalls;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An eventual shard. A write goes to the node that coordinates, so that the writes of a key keep
 * the order of their arrival, and to any other replica if that node does not answer.
 *
 * <p>A fast write that may be sent twice is stamped once, by the client or else here, so a copy
 * that arrives late cannot override a later write. A strong write or the removal of a range is
 * stamped by its replica. It is never sent again once it is in doubt, and is rejected if it arrives
 * after its caller has timed out.
 */
public final class EventualShard implements Shard {
  /** After this somebody else is asked for a read or a fast write. */
  private static final Duration TIMEOUT = Duration.ofMillis(400);

  /** More than the clocks of two nodes can differ. */
  private static final Duration SKEW = Duration.ofSeconds(10);

  /**
   * What all shards go by.
   *
   * @param here finds this node's replica of a group, or null
   * @param ring who coordinates
   * @param others the replicas of other nodes
   * @param stamps the hybrid time of this node
   */
  public record Context(
      LongFunction<@Nullable LocalShard> here,
      EventualRing ring,
      ShardCalls others,
      Stamps stamps,
      CatalogView view,
      ClusterClock clock) {}

  private final long group;
  private final Supplier<List<String>> replicas;
  private final Context ways;
  private final boolean hereOnly;
  private final long clientStamp;

  /**
   * Makes the way to a shard.
   *
   * @param replicas names the other nodes that have a replica and are there
   */
  public EventualShard(long group, Supplier<List<String>> replicas, Context ways) {
    this(group, replicas, ways, false, RequestContext.NO_STAMP);
  }

  private EventualShard(
      long group,
      Supplier<List<String>> replicas,
      Context ways,
      boolean hereOnly,
      long clientStamp) {
    this.group = group;
    this.replicas = replicas;
    this.ways = ways;
    this.hereOnly = hereOnly;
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
    return ways.ring.primary(group);
  }

  @Override
  public Shard here() {
    return new EventualShard(group, replicas, ways, true, clientStamp);
  }

  @Override
  public Shard stamped(long stamp) {
    return new EventualShard(group, replicas, ways, hereOnly, stamp);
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
      // Nobody remembers results here: the stamp makes a repeated write harmless.
      return CompletableFuture.completedFuture(new Applied(0, new Result.Done()));
    }
    Command command =
        submission.command() instanceof Command.Traced traced
            ? traced.command()
            : submission.command();
    // What is written here has no place in a common log.
    return write(command, strong, deadlineNanos)
        .thenApply(applied -> new Applied(0, applied.result()));
  }

  private CompletableFuture<Applied> write(Command command, boolean strong, long deadlineNanos) {
    boolean isRepeatable = !strong && !(command instanceof DeleteRangeOperation);
    Duration timeout = Duration.ofNanos(deadlineNanos - ways.clock.nanos());
    if (clientStamp != RequestContext.NO_STAMP) {
      checkClientStamp(isRepeatable ? Stamps.MAX_AGE : timeout.plus(SKEW));
    }
    boolean isStamped = isRepeatable && clientStamp != RequestContext.NO_STAMP;
    EventualWrite.Mode mode = strong ? EventualWrite.Mode.STRONG : EventualWrite.Mode.FAST;
    long now = ways.stamps.now();
    LocalShard own = ways.here.apply(group);
    String primary = leader();
    // A client that stamps its writes chooses the replica itself.
    if (own != null && (isStamped || primary == null || primary.equals(ways.ring.node()))) {
      return own.write(
          isStamped
              ? EventualWrite.stamped(command, clientStamp)
              : new EventualWrite(command, mode, now, Long.MAX_VALUE),
          deadlineNanos);
    } else if (hereOnly || primary == null) {
      return nobody();
    }
    Forwarding forwarding = new Forwarding(primary, own, isRepeatable, deadlineNanos);
    if (isStamped) {
      return forwarding.send(EventualWrite.stamped(command, clientStamp));
    } else if (isRepeatable && ways.view.state().featureLevel() >= FeatureLevel.IDENTITIES) {
      return forwarding.stampAndSend(command, true);
    }
    Duration validity =
        isRepeatable
            ? TIMEOUT
            : min(timeout, Stamps.MAX_AGE).plus(SKEW).plusMillis(ways.clock.leadMillis());
    return forwarding.send(
        new EventualWrite(command, mode, now, now + HybridLogicalClock.at(validity.toMillis())));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void checkClientStamp(Duration maxAge) {
    long millis = HybridLogicalClock.millis(clientStamp);
    long latest = Math.max(ways.clock.latestMillis(), HybridLogicalClock.millis(ways.stamps.now()));
    if (ways.clock.wallMillis() - millis > maxAge.toMillis() || millis - latest > SKEW.toMillis()) {
      throw KvException.notApplied(
          ErrorCode.SESSION_EXPIRED,
          "the write is stamped %s, but the cluster's time is %s; fetch the shard map again"
              .formatted(
                  Instant.ofEpochMilli(millis), Instant.ofEpochMilli(ways.clock.wallMillis())));
    }
  }

  /** Tries the coordinator, and then this node's replica or, without one, those of other nodes. */
  private final class Forwarding {
    private final List<String> nodes = new ArrayList<>();
    private final @Nullable LocalShard own;
    private final boolean isRepeatable;
    private final long deadlineNanos;
    private volatile boolean inDoubt;

    Forwarding(String primary, @Nullable LocalShard own, boolean isRepeatable, long deadlineNanos) {
      this.own = own;
      this.isRepeatable = isRepeatable;
      this.deadlineNanos = deadlineNanos;
      nodes.add(primary);
      if (own == null) {
        replicas.get().stream().filter(node -> !node.equals(primary)).forEach(nodes::add);
      }
    }

    /**
     * This node's clock may be behind a write that finished before this one began. If no copy is in
     * doubt, the write is stamped again above it. A write that beats the second stamp is
     * concurrent.
     */
    CompletableFuture<Applied> stampAndSend(Command command, boolean mayRestamp) {
      long stamp = ways.stamps.reserve();
      return send(EventualWrite.stamped(command, stamp))
          .thenCompose(
              applied -> {
                if (!(applied.result() instanceof Result.ConditionFailed)) {
                  return CompletableFuture.completedFuture(applied);
                } else if (mayRestamp && !inDoubt) {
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
          .exceptionallyCompose(
              failure -> {
                KvException why = Failure.of(failure);
                return CompletableFuture.failedFuture(
                    inDoubt && why.outcome() == Outcome.NOT_APPLIED
                        ? KvException.inDoubt(why.code(), String.valueOf(why.getMessage()), why)
                        : why);
              });
    }

    private CompletableFuture<Applied> send(EventualWrite write, int attempt) {
      if (attempt == nodes.size() && own != null) {
        return own.write(write, deadlineNanos);
      }
      return ways.others
          .write(
              nodes.get(attempt), group, write, isRepeatable ? soon(deadlineNanos) : deadlineNanos)
          .thenApply(
              applied -> {
                ways.stamps.observe(applied.index());
                return applied;
              })
          .exceptionallyCompose(
              failure -> {
                KvException why = Failure.of(failure);
                boolean isCertain = why.outcome() == Outcome.NOT_APPLIED;
                boolean isLast = attempt + 1 == nodes.size() && own == null;
                if (isLast
                    || !(why.code().isRetryable() || why.code() == ErrorCode.NO_SPACE)
                    || !(isCertain || isRepeatable)) {
                  return CompletableFuture.failedFuture(why);
                }
                if (!isCertain) {
                  inDoubt = true;
                }
                return send(isRepeatable ? next(write) : write, attempt + 1);
              });
    }

    /**
     * Before feature level 6, the next copy must be stamped above any stamp of the previous one.
     */
    private static EventualWrite next(EventualWrite write) {
      return write.mode() == EventualWrite.Mode.STAMPED
          ? write
          : new EventualWrite(write.command(), write.mode(), write.until(), Long.MAX_VALUE);
    }
  }

  private long soon(long deadlineNanos) {
    long soon = ways.clock.nanos() + TIMEOUT.toNanos();
    return deadlineNanos - soon < 0 ? deadlineNanos : soon;
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    LocalShard own = ways.here.apply(group);
    String primary = leader();
    if (own != null
        && primary != null
        && ways.ring.isBehindHere(group)
        && !primary.equals(ways.ring.node())) {
      // What is here may lack entries that have been there for long.
      return ways.others
          .read(primary, group, query, consistency, seen, soon(deadlineNanos))
          .exceptionallyCompose(failure -> own.read(query, consistency, seen, deadlineNanos));
    } else if (own != null) {
      return own.read(query, consistency, seen, deadlineNanos);
    }
    List<String> present = replicas.get();
    return present.isEmpty()
        ? nobody()
        : ways.others.read(present.get(0), group, query, consistency, seen, deadlineNanos);
  }

  @Override
  public CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query, long deadlineNanos) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(
            ErrorCode.UNSUPPORTED,
            "a watch in a pool of mode eventual (expected: of mode raft), as its changes have no"
                + " order"));
  }

  private <T> CompletableFuture<T> nobody() {
    return Failure.unavailable("group " + group + " is coordinated by another node, or by nobody");
  }
}
