package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * {@link Rewrite}s that follow each other in a pipeline, under way at once. Those of one key are
 * carried out in their order, as they join its round in their order.
 */
final class RewriteGroup implements Step.Ask {
  /** Each may bring the value that was there before, and all of them are in memory together. */
  private static final int MAX = 16;

  private final List<Rewrite> parts = new ArrayList<>();
  private final List<@Nullable Response> responses = new ArrayList<>();

  RewriteGroup(Rewrite first, Rewrite second) {
    parts.add(first);
    parts.add(second);
  }

  @Override
  public Step.@Nullable Ask with(Step next) {
    return parts.size() < MAX && next instanceof Rewrite rewrite && parts.add(rewrite)
        ? this
        : null;
  }

  @Override
  public Request request() {
    return parts.get(0).request();
  }

  @Override
  public boolean isForNode() {
    return false;
  }

  @Override
  public void handOn(RequestHandler node, RequestContext context, Responder responder) {
    AtomicInteger left = new AtomicInteger(parts.size());
    parts.forEach(part -> responses.add(null));
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).handOn(node, context, new Part(i, left, responder));
    }
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    for (int i = 0; i < parts.size(); i++) {
      Response its = response instanceof Response.Done ? responses.get(i) : response;
      parts.get(i).answered(its == null ? response : its, out);
    }
    return null;
  }

  /** The way back of one of them; the last one to be answered answers for all. */
  private final class Part implements Responder {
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
    public void fail(KvException failure) {
      answer(Response.Failed.of(failure), true);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void onReady(Runnable task) {
      // It is ready for its one answer from the beginning.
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
    public String wire() {
      return all.wire();
    }

    @Override
    public Identity identity() {
      return all.identity();
    }
  }
}
