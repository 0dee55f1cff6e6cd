package dev.quoin.kv.netty.text;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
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
 * Pipelined commands that are sent to the node as one {@link Request.Many}. The node may execute
 * the parts in any order, so they must have distinct keys for each command to see the effects of
 * earlier ones.
 */
final class CommandBatch implements Step.Call {
  private final List<Step.Call> parts = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final Set<Bytes> keys = new HashSet<>(32);
  private final int limit;
  private List<Response> responses = List.of();
  private @Nullable Request request;
  private boolean hasOwnResponses;
  private int done;

  /** Creates a batch with one command, which must satisfy {@link #isBatchable}. */
  CommandBatch(Step.Call first, int limit) {
    this.limit = limit;
    add(first);
  }

  /** Returns whether a step can be part of a batch. */
  static boolean isBatchable(Step step) {
    return step instanceof Step.Call callStep
        && !callStep.isExclusive()
        && keyOf(callStep.request()) != null;
  }

  /** Adds a step; returns false if it must wait until this batch has completed. */
  boolean add(Step step) {
    if (isFull() || !(step instanceof Step.Call callStep) || callStep.isExclusive()) {
      return false;
    }
    Bytes key = keyOf(callStep.request());
    return key != null && keys.add(key) && parts.add(callStep) && requests.add(callStep.request());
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
      request = parts.size() == 1 ? parts.get(0).request() : new Request.Many(requests);
    }
    return request;
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    hasOwnResponses = response instanceof Response.Many;
    responses =
        response instanceof Response.Many many
            ? many.responses()
            : Collections.nCopies(parts.size(), response);
    return rest(out);
  }

  /** Writes the replies in order. A command that needs another step is finished before the next. */
  private @Nullable Step rest(ByteBuf out) {
    while (done < parts.size()) {
      if (isCrowdedOut(done)) {
        return new FollowUp(parts.get(done++), this);
      }
      Step next = parts.get(done).onResponse(responses.get(done), out);
      done++;
      if (next instanceof Step.Call callStep) {
        return new FollowUp(callStep, this);
      }
      if (next instanceof Step.Reply reply) {
        reply.writeTo(out);
      } else if (next != null) {
        return next;
      }
    }
    return null;
  }

  /**
   * Returns whether a part is a read whose value did not fit beside the others. It may run again by
   * itself, because no other part has its key and later commands wait.
   */
  private boolean isCrowdedOut(int part) {
    return hasOwnResponses
        && !requests.get(part).isWrite()
        && responses.get(part) instanceof Response.Failed failed
        && failed.code() == ErrorCode.OVERLOADED;
  }

  /** A follow-up call of one command, after which the batch's remaining replies are written. */
  private record FollowUp(Step.Call callStep, CommandBatch batch) implements Step.Call {
    @Override
    public Request request() {
      return callStep.request();
    }

    @Override
    public boolean isDirect() {
      return callStep.isDirect();
    }

    /** Never batched, since the remaining commands may have follow-up calls on other keys. */
    @Override
    public boolean isExclusive() {
      return true;
    }

    @Override
    public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      callStep.dispatch(node, context, responder);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      Step next = callStep.onResponse(response, out);
      if (next instanceof Step.Call further) {
        return new FollowUp(further, batch);
      }
      if (next instanceof Step.Reply reply) {
        reply.writeTo(out);
      } else if (next != null) {
        return next;
      }
      return batch.rest(out);
    }
  }
}
