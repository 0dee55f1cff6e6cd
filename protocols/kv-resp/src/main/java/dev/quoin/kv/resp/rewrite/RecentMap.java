package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A copy of a node's shard map. An outdated one costs only speed. Thread-safe. */
final class RecentMap {
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

  private volatile @Nullable ShardMap map;
  private volatile boolean isStandalone;

  /** The deadline of the last request for the map. */
  private volatile long askedNanos;

  /** Returns the map, or null if the node has not sent one. */
  @Nullable ShardMap get() {
    return map;
  }

  /** Returns whether it has asked the node, whose response must then go to {@link #update}. */
  boolean refreshIfDue(RequestHandler node, RequestContext context, Responder responder) {
    if (isStandalone || (map != null && context.deadlineNanos() - askedNanos < MAX_AGE_NANOS)) {
      return false;
    }
    askedNanos = context.deadlineNanos();
    node.handle(context, new Request.GetShardMap(0), responder);
    return true;
  }

  void update(Response response) {
    if (response instanceof Response.Mapped mapped) {
      map = mapped.map();
    } else if (response instanceof Response.Failed failed) {
      isStandalone = failed.code() == ErrorCode.UNSUPPORTED;
    }
  }
}
