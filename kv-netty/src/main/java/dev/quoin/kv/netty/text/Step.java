package dev.quoin.kv.netty.text;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done next for a command. Most commands are one step; those that read before they
 * write, or reply in parts, are several. Used on the event loop of their connection only.
 */
public sealed interface Step {
  /** The reply is known without asking the node. */
  @FunctionalInterface
  non-sealed interface Reply extends Step {
    /** Writes the reply behind those of earlier commands. */
    void writeTo(ByteBuf out);
  }

  /** The reply is the last one: the connection ends with it. */
  @FunctionalInterface
  non-sealed interface Farewell extends Step {
    /** Writes the reply behind those of earlier commands. */
    void writeTo(ByteBuf out);
  }

  /** The node has to be asked. */
  non-sealed interface Ask extends Step {
    /** Returns what to ask; the same each time. */
    Request request();

    /** Returns whether it is the node that is asked. */
    default boolean isForNode() {
      return true;
    }

    /**
     * Returns whether later commands have to wait until this one is whole, as it goes on to keys
     * that its request does not name.
     */
    default boolean isAlone() {
      return !isForNode();
    }

    /**
     * Returns whether the reply has no end of its own: the connection ends with it, once the peer
     * has said his last word or the listener drains.
     */
    default boolean isEndless() {
      return false;
    }

    /**
     * Returns a step for this and the next one of a pipeline, or null if that one has to wait.
     * Where the node is asked, others are put together without this.
     */
    default @Nullable Ask with(Step next) {
      return null;
    }

    /** Asks; the answer may come at any time, on any thread. */
    default void handOn(RequestHandler node, RequestContext context, Responder responder) {
      node.handle(context, request(), responder);
    }

    /**
     * Goes on with what the node answered: writes the reply, or a part of it.
     *
     * @param response the answer, or {@link Response.Failed}
     * @return what is to be done next, or null if the reply is whole
     */
    @Nullable Step answered(Response response, ByteBuf out);
  }
}
