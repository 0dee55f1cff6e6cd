package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/**
 * Who asks, and by what map he is answered. Immutable.
 *
 * @param context what came with the request
 * @param map where everything lives, as this node knew when the request came
 * @param seen what the caller has seen before
 */
record RoutingContext(RequestContext context, ShardMap map, ReadToken seen) {
  /** Refuses a read token that is none. */
  static RoutingContext of(RequestContext context, ShardMap map) {
    return new RoutingContext(
        context,
        map,
        context.readToken() == null ? ReadToken.NOTHING : ReadToken.decode(context.readToken()));
  }

  /** Returns the same inquiry for the write that has this number in its session. */
  RoutingContext withSequence(long sequence) {
    return new RoutingContext(
        context.withSession(context.session(), sequence, context.acknowledged()), map, seen);
  }

  /** Returns the same inquiry with less time. */
  RoutingContext until(long deadline) {
    return new RoutingContext(context.withDeadline(deadline), map, seen);
  }

  /** Returns the same inquiry by a later map. */
  RoutingContext by(ShardMap later) {
    return new RoutingContext(context, later, seen);
  }

  /** Returns the same inquiry of a caller who has seen more meanwhile. */
  RoutingContext having(ReadToken more) {
    return more.seen().isEmpty() ? this : new RoutingContext(context, map, seen.merge(more));
  }

  /** Returns the same inquiry for what is done again if it is asked for again. */
  RoutingContext withoutSession() {
    return new RoutingContext(context.withSession(RequestContext.NO_SESSION, 0, 0), map, seen);
  }

  long deadlineNanos() {
    return context.deadlineNanos();
  }

  /**
   * Returns a keyspace, for which {@link UnknownKeyspaces} has looked if need be.
   *
   * @throws KvException NOT_FOUND if there is none of this name
   */
  KeyspaceRoute keyspace(String name) {
    return map.keyspace(name);
  }

  /** Returns a command with its place in the caller's session, if he has one. */
  Submission submission(Command asked) {
    Command command = Command.Traced.of(asked, context.trace());
    if (context.session() == RequestContext.NO_SESSION) {
      return Submission.of(command);
    }
    long sequence = context.sequence();
    long acknowledged = context.acknowledged();
    if (sequence < 1 || acknowledged < 0 || acknowledged >= sequence) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "sequence: %s, acknowledged: %s (expected: 0 <= acknowledged < sequence)"
              .formatted(sequence, acknowledged));
    }
    return new Submission(context.session(), sequence, acknowledged, command);
  }

  /** Returns what the caller is sent: with a token if he brought one. */
  Response envelope(Answer answer) {
    return context.readToken() == null || answer.response() instanceof Response.Moved
        ? answer.response()
        : new Response.Seen(answer.response(), seen.merge(answer.seen()).encode());
  }
}
