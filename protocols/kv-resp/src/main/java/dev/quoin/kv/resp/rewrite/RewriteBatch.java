package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.internal.call.Chunks;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive pipelined {@link Rewrite}s, which take effect in order. They run in {@link Chunks}: a
 * {@link RewriteGroup} for a single key, and a {@link RewriteTransaction} for several. Used only on
 * the connection's event loop.
 */
final class RewriteBatch implements Step.Call {
  private static final int MAX = 1_024;

  /** The execution of one chunk. */
  interface Chunk extends Step.Call {
    /** Returns how many of the first rewrites have their reply. The others were not applied. */
    int answered();
  }

  private final List<Rewrite> parts = new ArrayList<>();
  private final Rewrites rewrites;

  /** The node's map, which is being refreshed if there is no chunk yet. */
  private @Nullable RecentMap map;

  private @Nullable Chunks chunks;
  private @Nullable Chunk chunk;

  RewriteBatch(Rewrites rewrites, Rewrite first, Rewrite second) {
    this.rewrites = rewrites;
    parts.add(first);
    parts.add(second);
  }

  @Override
  public Step.@Nullable Call combine(Step next) {
    return map == null
            && parts.size() < MAX
            && next instanceof Rewrite rewrite
            && parts.add(rewrite)
        ? this
        : null;
  }

  @Override
  public Request request() {
    return chunk == null ? parts.getFirst().request() : chunk.request();
  }

  @Override
  public boolean isDirect() {
    return false;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    if (map == null) {
      map = rewrites.mapOf(node);
      if (map.refreshIfDue(node, context, responder)) {
        return;
      }
    }
    if (chunks == null) {
      List<Chunks.Command> commands = parts.stream().map(Rewrite::command).toList();
      chunks = new Chunks(commands, parts.getFirst().keyspace(), map.get(), rewrites.busyKeys);
    }
    if (chunk == null) {
      chunk = chunkOf(parts.subList(chunks.start(), chunks.next()));
    }
    chunk.dispatch(node, context, responder);
  }

  private static Chunk chunkOf(List<Rewrite> parts) {
    return parts.stream().allMatch(part -> part.key().equals(parts.getFirst().key()))
        ? new RewriteGroup(parts)
        : new RewriteTransaction(parts);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (chunks == null || chunk == null) {
      Objects.requireNonNull(map).update(response);
    } else if (chunk.onResponse(response, out) == null) {
      chunks.finish(chunk.answered());
      chunk = null;
      return chunks.hasNext() ? this : null;
    }
    return this;
  }
}
