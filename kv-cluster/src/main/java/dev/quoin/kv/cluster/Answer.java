package dev.quoin.kv.cluster;

import dev.quoin.kv.core.operation.EmptyKeyspace;
import dev.quoin.kv.internal.watch.ChangePositions;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.List;

/**
 * The response of one or more shards, and the log positions that it reflects.
 *
 * <p>A response that shows stored data must come with its positions, or the client's next
 * sequential read could return older data. There is therefore no factory for an arbitrary response:
 * each one here takes a type that shows no entries, or that has its own positions.
 */
@Internal
public record Answer(Response response, ReadToken seen) {
  public static final Answer DONE = withoutPositions(Response.Done.INSTANCE);

  /** The answer to a combined request without parts. */
  public static final Answer NO_PARTS = withoutPositions(new Response.Many(List.of()));

  public static Answer of(Response.Changes changes) {
    return new Answer(changes, ChangePositions.shownBy(changes));
  }

  public static Answer of(Response.Moved redirect) {
    return withoutPositions(redirect);
  }

  public static Answer of(Response.Failed failure) {
    return withoutPositions(failure);
  }

  public static Answer of(Response.Mapped map) {
    return withoutPositions(map);
  }

  public static Answer of(Response.Names keyspaces) {
    return withoutPositions(keyspaces);
  }

  public static Answer of(Response.Defined keyspace) {
    return withoutPositions(keyspace);
  }

  public static Answer of(Response.Bounded capacity) {
    return withoutPositions(capacity);
  }

  public static Answer of(Response.Limited limits) {
    return withoutPositions(limits);
  }

  /** A near cache only forgets these keys, and loads them again with a linearizable read. */
  public static Answer of(Response.Invalidated keys) {
    return withoutPositions(keys);
  }

  /** Answers a request whose keyspace does not exist, and so has no shard. */
  public static Answer ofAbsentKeyspace(Request request, int keyLimitBytes) {
    return withoutPositions(EmptyKeyspace.respond(request, keyLimitBytes));
  }

  private static Answer withoutPositions(Response response) {
    return new Answer(response, ReadToken.NOTHING);
  }
}
