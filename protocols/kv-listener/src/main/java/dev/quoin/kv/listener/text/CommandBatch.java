package dev.quoin.kv.listener.text;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pipelined commands that are sent to the node as one {@link Request.Many}. A cluster keeps the
 * order of the parts only for Redis clients, so they must have distinct keys for each command to
 * see the effects of earlier ones.
 */
final class CommandBatch implements Step.Call {
  /**
   * Writes have short replies, so a batch of nothing else may exceed its limit. A cluster commits
   * it as one transaction, whose cost hardly depends on its size.
   */
  private static final int MAX_WRITES = 1_024;

  private final List<Step.Call> parts = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final Set<Bytes> keys = new HashSet<>(32);
  private final int limit;

  /** The response of each part. Null once its reply is written, or if its read must run again. */
  private @Nullable Response[] responses = new Response[0];

  private @Nullable Request request;
  private int done;
  private boolean hasRead;
  private long bytes;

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
    Request next = callStep.request();
    Bytes key = keyOf(next);
    if (key == null || (parts.size() >= limit && !next.isWrite()) || !keys.add(key)) {
      return false;
    }
    hasRead |= !next.isWrite();
    bytes += next.bytes();
    return parts.add(callStep) && requests.add(next);
  }

  boolean isFull() {
    return parts.size() >= limit
        && (hasRead || parts.size() == MAX_WRITES || bytes >= BatchLimit.BUDGET_BYTES);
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
    responses = new Response[parts.size()];
    for (int i = 0; i < responses.length; i++) {
      if (response instanceof Response.Many many) {
        Response own = many.responses().get(i);
        responses[i] = isCrowdedOut(i, own) ? null : own;
      } else {
        responses[i] = response;
      }
    }
    Step next = rest(out);
    if (next != null) {
      dropLargeReads();
    }
    return next;
  }

  /** Writes the replies in order. A command that needs another step is finished before the next. */
  private @Nullable Step rest(ByteBuf out) {
    while (done < parts.size()) {
      Step.Call part = parts.get(done);
      Response response = responses[done];
      responses[done++] = null;
      if (response == null) {
        return new FollowUp(part, this);
      }
      Step next = part.onResponse(response, out);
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
  private boolean isCrowdedOut(int part, Response response) {
    return !requests.get(part).isWrite()
        && response instanceof Response.Failed failed
        && failed.code() == ErrorCode.OVERLOADED;
  }

  /**
   * Limits the values that wait behind a follow-up call, because no budget counts them any more.
   * The reads whose values are dropped run again in their turn.
   */
  private void dropLargeReads() {
    long keptBytes = 0;
    for (int i = done; i < responses.length; i++) {
      Response response = responses[i];
      long readBytes =
          response == null || requests.get(i).isWrite() ? 0 : ResponseSize.payloadBytes(response);
      if (keptBytes + readBytes > BatchLimit.BUDGET_BYTES) {
        responses[i] = null;
      } else {
        keptBytes += readBytes;
      }
    }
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
