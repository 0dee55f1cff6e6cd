package dev.quoin.kv.cluster;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Exchange;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.session.SessionWindow;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import org.jspecify.annotations.Nullable;

/**
 * A request's context, the shard map that this node had when the request arrived, and the log
 * positions that the caller has already seen. Immutable.
 *
 * @param seen has no positions if the caller's token belongs to another cluster's history
 * @param snapshot the snapshot to read, whose shard map {@code map} then is; not kept by the copies
 * @param isExchange whether the request is an {@link Exchange} that a full cluster has rejected
 *     once
 * @param isSerial whether the caller {@linkplain
 *     dev.quoin.kv.core.RequestService.Caller#expectsSerialOrder expects a serial order}
 */
@Internal
public record RoutingContext(
    RequestContext context,
    ShardMap map,
    ReadToken seen,
    @Nullable Snapshot snapshot,
    boolean isExchange,
    boolean isSerial) {
  /** A snapshot, and the hybrid time that decides which of its entries have expired. */
  public record Snapshot(SnapshotQuery.Id id, long time) {}

  /** Creates the context of a request on the current state. */
  public RoutingContext(RequestContext context, ShardMap map, ReadToken seen) {
    this(context, map, seen, null);
  }

  /** Creates the context of a request on a snapshot. */
  public RoutingContext(
      RequestContext context, ShardMap map, ReadToken seen, @Nullable Snapshot snapshot) {
    this(context, map, seen, snapshot, false, false);
  }

  /** Throws INVALID_ARGUMENT if the context has a malformed read token. */
  public static RoutingContext of(RequestContext context, ShardMap map) {
    ReadToken seen =
        context.readToken() == null ? ReadToken.NOTHING : ReadToken.decode(context.readToken());
    return new RoutingContext(
        context, map, isForeign(seen, map) ? seen.only(ReadToken.HISTORY_GROUP) : seen);
  }

  private static boolean isForeign(ReadToken token, ShardMap map) {
    return token.history() != ReadToken.NO_HISTORY
        && token.history() != ReadToken.historyOf(map.clusterId());
  }

  /** Returns the number by which tokens name this cluster. */
  public long history() {
    return ReadToken.historyOf(map.clusterId());
  }

  /**
   * Returns the level at which to execute a read. A token of another history does not say what the
   * caller has seen in this one, so only a linearizable read is sure to include it.
   */
  public Consistency effective(Consistency requested) {
    return requested == Consistency.SEQUENTIAL && isForeign(seen, map)
        ? Consistency.LINEARIZABLE
        : requested;
  }

  public RoutingContext withSequence(long sequence) {
    return copy(
        context.withSession(context.session(), sequence, context.acknowledged()), map, seen);
  }

  public RoutingContext withDeadline(long nanos) {
    return copy(context.withDeadline(nanos), map, seen);
  }

  public RoutingContext withMap(ShardMap newer) {
    return copy(context, newer, seen);
  }

  /** Returns this context with {@code more} merged into what the caller has seen. */
  public RoutingContext withSeen(ReadToken more) {
    return more.seen().isEmpty() ? this : copy(context, map, seen.merge(more));
  }

  public RoutingContext withoutSession() {
    return copy(context.withSession(RequestContext.NO_SESSION, 0, 0), map, seen);
  }

  public RoutingContext asExchange() {
    return new RoutingContext(context, map, seen, null, true, isSerial);
  }

  public RoutingContext asSerial() {
    return new RoutingContext(context, map, seen, null, isExchange, true);
  }

  private RoutingContext copy(RequestContext newContext, ShardMap newMap, ReadToken newSeen) {
    return new RoutingContext(newContext, newMap, newSeen, null, isExchange, isSerial);
  }

  public long deadlineNanos() {
    return context.deadlineNanos();
  }

  /** Returns a keyspace of the map, or throws NOT_FOUND. */
  public KeyspaceRoute keyspace(String name) {
    return map.keyspace(name);
  }

  /** Returns a command with the caller's trace, session and sequence number. */
  public Submission submission(Command untraced) {
    Command command = Command.Traced.of(untraced, context.trace());
    if (context.session() == RequestContext.NO_SESSION) {
      return Submission.of(command).asExchange(isExchange);
    }
    SessionWindow.checkSequence(context);
    return new Submission(
        context.session(), context.sequence(), context.acknowledged(), command, isExchange);
  }

  /** Returns the response to send, with an updated read token if the request carried one. */
  public Response envelope(Answer answer) {
    return context.readToken() == null || answer.response() instanceof Response.Moved
        ? answer.response()
        : new Response.Seen(
            answer.response(), seen.merge(answer.seen()).withHistory(history()).encode());
  }
}
