package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.internal.call.BusyKeys;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive pipelined {@link Rewrite}s, which take effect in order. They run in chunks, one after
 * another: a {@link RewriteGroup} for a single key, and a {@link RewriteTransaction} for several. A
 * chunk is halved if it is not applied, so a busy key or a bad command ends up alone, and the next
 * one is twice as large as the last that was applied. Used only on the connection's event loop.
 *
 * <p>A transaction across shards locks its keys for several rounds of replication. In a cluster, a
 * batch on {@link BusyKeys} therefore runs key by key.
 */
final class RewriteBatch implements Step.Call {
  private static final int MAX = 1_024;

  private final List<Rewrite> parts = new ArrayList<>();
  private final Rewrites rewrites;
  private BusyKeys.@Nullable Use use;

  /** The node that is being asked for its shard map. */
  private @Nullable RequestHandler asked;

  private boolean runsKeyByKey;
  private int done;
  private int chunkSize = RewriteGroup.MAX;
  private Step.@Nullable Call chunk;

  RewriteBatch(Rewrites rewrites, Rewrite first, Rewrite second) {
    this.rewrites = rewrites;
    parts.add(first);
    parts.add(second);
  }

  @Override
  public Step.@Nullable Call combine(Step next) {
    return use == null
            && parts.size() < MAX
            && next instanceof Rewrite rewrite
            && parts.add(rewrite)
        ? this
        : null;
  }

  @Override
  public Request request() {
    return chunk == null ? parts.get(0).request() : chunk.request();
  }

  @Override
  public boolean isDirect() {
    return false;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    if (use == null) {
      use = rewrites.busyKeys.begin(parts.stream().map(Rewrite::key).toList());
      if (use.isContended()) {
        Boolean inCluster = rewrites.inCluster.get(node);
        if (inCluster == null) {
          asked = node;
          node.handle(context, new Request.GetShardMap(0), responder);
          return;
        }
        runsKeyByKey = inCluster;
      }
    }
    chunk().dispatch(node, context, responder);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (asked != null) {
      runsKeyByKey = !(response instanceof Response.Failed);
      if (!(response instanceof Response.Failed failed) || failed.code() == ErrorCode.UNSUPPORTED) {
        rewrites.inCluster.put(asked, runsKeyByKey);
      }
      asked = null;
      return this;
    }
    if (chunk().onResponse(response, out) != null) {
      return this;
    }
    if (chunk instanceof RewriteTransaction transaction) {
      done += transaction.answered();
      chunkSize = transaction.answered() == 0 ? transaction.size() / 2 : 2 * transaction.answered();
    }
    if (done == parts.size()) {
      if (use != null) {
        use.end();
      }
      return null;
    }
    chunk = nextChunk();
    return this;
  }

  private Step.Call chunk() {
    if (chunk == null) {
      chunk = nextChunk();
    }
    return chunk;
  }

  private Step.Call nextChunk() {
    List<Rewrite> rest = parts.subList(done, parts.size());
    int size = runsKeyByKey ? 1 : Math.min(chunkSize, rest.size());
    int ofOneKey = 1;
    while (ofOneKey < Math.min(RewriteGroup.MAX, rest.size())
        && rest.get(ofOneKey).key().equals(rest.get(0).key())) {
      ofOneKey++;
    }
    if (ofOneKey < Math.min(size, RewriteGroup.MAX)) {
      return new RewriteTransaction(rest.subList(0, size));
    }
    done += ofOneKey;
    chunkSize = 2 * ofOneKey;
    return new RewriteGroup(rest.subList(0, ofOneKey));
  }
}
