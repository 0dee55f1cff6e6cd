package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.UnaryResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive pipelined {@link Rewrite}s of one key. They keep their order, because they join that
 * key's round in order.
 */
final class RewriteGroup implements RewriteBatch.Chunk {
  /** The maximum group size, which bounds memory use: each reply may contain a previous value. */
  private static final int MAX = 16;

  private final List<Rewrite> parts;
  private final List<@Nullable Response> responses = new ArrayList<>();

  RewriteGroup(List<Rewrite> parts) {
    this.parts = parts.subList(0, Math.min(MAX, parts.size()));
  }

  @Override
  public int answered() {
    return parts.size();
  }

  @Override
  public Request request() {
    return parts.get(0).request();
  }

  @Override
  public boolean isDirect() {
    return false;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    AtomicInteger left = new AtomicInteger(parts.size());
    parts.forEach(part -> responses.add(null));
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).dispatch(node, context, new Part(i, left, responder));
    }
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    for (int i = 0; i < parts.size(); i++) {
      Response result = response instanceof Response.Done ? responses.get(i) : response;
      parts.get(i).onResponse(result == null ? response : result, out);
    }
    return null;
  }

  /** The responder for one rewrite. The last one to complete completes the group. */
  private final class Part implements UnaryResponder {
    private final int index;
    private final AtomicInteger left;
    private final Responder all;

    Part(int index, AtomicInteger left, Responder all) {
      this.index = index;
      this.left = left;
      this.all = all;
    }

    @Override
    public void answer(Response response, boolean last) {
      responses.set(index, response);
      if (left.decrementAndGet() == 0) {
        all.answer(Response.Done.INSTANCE, true);
      }
    }

    @Override
    public boolean isCancelled() {
      return all.isCancelled();
    }

    @Override
    public String client() {
      return all.client();
    }

    @Override
    public Identity identity() {
      return all.identity();
    }

    @Override
    public boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
      return all.holdUntil(synced, isRead);
    }
  }
}
