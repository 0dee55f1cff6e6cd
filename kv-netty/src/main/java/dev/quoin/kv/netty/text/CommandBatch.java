package dev.quoin.kv.netty.text;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Commands of one pipeline that travel to the node together, as {@link Request.Many}. Its parts are
 * carried out in any order, so no two of them may have the same key: what follows on a key sees
 * what came before.
 */
final class CommandBatch implements Step.Ask {
  private final List<Step.Ask> parts = new ArrayList<>();
  private final Set<Bytes> keys = new HashSet<>();
  private final int limit;
  private List<Response> responses = List.of();
  private @Nullable Request request;
  private int done;

  /** Begins with one part, for which {@link #canTravel} holds. */
  CommandBatch(Step.Ask first, int limit) {
    this.limit = limit;
    add(first);
  }

  /** Returns whether a step may be a part of this kind of step. */
  static boolean canTravel(Step step) {
    return step instanceof Step.Ask ask && !ask.isAlone() && keyOf(ask.request()) != null;
  }

  /** Adds a step, unless it must wait until the parts so far are done. */
  boolean add(Step step) {
    if (parts.size() == limit || !(step instanceof Step.Ask ask) || ask.isAlone()) {
      return false;
    }
    Bytes key = keyOf(ask.request());
    return key != null && keys.add(key) && parts.add(ask);
  }

  boolean isFull() {
    return parts.size() == limit;
  }

  int size() {
    return parts.size();
  }

  private static @Nullable Bytes keyOf(Request request) {
    return Request.Many.mayHave(request) ? request.key() : null;
  }

  @Override
  public Request request() {
    if (request == null) {
      request =
          parts.size() == 1
              ? parts.get(0).request()
              : new Request.Many(parts.stream().map(Step.Ask::request).toList());
    }
    return request;
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    responses =
        response instanceof Response.Many many
            ? many.responses()
            : Collections.nCopies(parts.size(), response);
    return rest(out);
  }

  /**
   * Replies to the parts in their order; one that has a further step is finished before the next.
   */
  private @Nullable Step rest(ByteBuf out) {
    while (done < parts.size()) {
      Step next = parts.get(done).answered(responses.get(done), out);
      done++;
      if (next instanceof Step.Ask ask) {
        return new Before(ask, this);
      }
      if (next instanceof Step.Reply reply) {
        reply.writeTo(out);
      } else if (next != null) {
        return next;
      }
    }
    return null;
  }

  /** What one part still has to ask before the rest of them is replied to. */
  private record Before(Step.Ask ask, CommandBatch gathered) implements Step.Ask {
    @Override
    public Request request() {
      return ask.request();
    }

    @Override
    public boolean isForNode() {
      return ask.isForNode();
    }

    /** Others of the rest may have further steps as well, on keys of their own. */
    @Override
    public boolean isAlone() {
      return true;
    }

    @Override
    public void handOn(RequestHandler node, RequestContext context, Responder responder) {
      ask.handOn(node, context, responder);
    }

    @Override
    public @Nullable Step answered(Response response, ByteBuf out) {
      Step next = ask.answered(response, out);
      if (next instanceof Step.Ask further) {
        return new Before(further, gathered);
      }
      if (next instanceof Step.Reply reply) {
        reply.writeTo(out);
      } else if (next != null) {
        return next;
      }
      return gathered.rest(out);
    }
  }
}
