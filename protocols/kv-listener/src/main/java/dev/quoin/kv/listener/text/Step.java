package dev.quoin.kv.listener.text;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The next action in executing a command. Most commands have one step; those that read before
 * writing, or reply in parts, have several. Used only on the connection's event loop.
 */
public sealed interface Step {
  /** A reply that needs no request to the node. */
  @FunctionalInterface
  non-sealed interface Reply extends Step {
    /** Appends the reply to {@code out}. */
    void writeTo(ByteBuf out);
  }

  /** A reply after which the connection is closed. */
  @FunctionalInterface
  non-sealed interface FinalReply extends Step {
    /** Appends the reply to {@code out}. */
    void writeTo(ByteBuf out);
  }

  /** A request to the node, and the handling of its response. */
  non-sealed interface Call extends Step {
    /** Returns the request to send. Every call returns an equal request. */
    Request request();

    /** Returns whether {@link #request} goes straight to the node, not to an intermediary. */
    default boolean isDirect() {
      return true;
    }

    /**
     * Returns whether this step must not be batched with other commands, for example because it
     * goes on to access keys that are not in its request.
     */
    default boolean isExclusive() {
      return !isDirect();
    }

    /** See {@link Responder#mayWriteNext}. */
    default boolean mayWriteNext() {
      return false;
    }

    /**
     * Returns whether the reply is an unbounded stream, which ends together with the connection
     * when the client half-closes or the listener drains.
     */
    default boolean isStreaming() {
      return false;
    }

    /**
     * Returns a step that runs both this step and the next pipelined one, or null if the next one
     * must wait. Called only for steps that are not {@linkplain #isDirect direct}; direct steps are
     * combined in a {@link CommandBatch}.
     */
    default @Nullable Call combine(Step next) {
      return null;
    }

    /** Sends the request. The response may arrive at any time, on any thread. */
    default void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      node.handle(context, request(), responder);
    }

    /**
     * Handles the node's response, writing all, part or none of the reply.
     *
     * @param response the response, which may be {@link Response.Failed}
     * @return the next step, or null if the reply is complete
     */
    @Nullable Step onResponse(Response response, ByteBuf out);
  }
}
