package dev.quoin.kv.core;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Executes requests. An implementation may block and respond before it returns, or return
 * immediately and respond later. Thread-safe.
 */
@Internal
public interface RequestService {
  /**
   * Executes a request and reports its outcome to {@code caller} once. If this method throws, the
   * dispatcher reports the exception as the outcome.
   */
  void execute(RequestContext context, Request request, Caller caller);

  /**
   * Executes single-key writes that arrived together on one connection, each as if by {@link
   * #execute}. A service may pass them to its store as one batch. If this method throws, the
   * dispatcher reports the exception as the outcome of every write that has none yet.
   */
  default void executeWrites(List<? extends Write> writes) {
    for (Write write : writes) {
      try {
        execute(write.context(), write.request(), write);
      } catch (RuntimeException | Error e) {
        write.fail(e);
      }
    }
  }

  /** Returns whether this service may block a thread for long on requests of the given type. */
  default boolean takesLong(RequestType type) {
    return type.takesLong();
  }

  /** Returns whether {@link #execute} returns before a write is synced, and responds afterwards. */
  default boolean syncsWithoutThread(RequestContext context, Request write) {
    return false;
  }

  /** Starts a scan. */
  Pages scan(RequestContext context, Request.Scan scan);

  /**
   * Receives the outcome of a request. Methods may be called from any thread and do not block. Only
   * the first outcome counts.
   */
  interface Caller {
    /** Completes the request with a response. */
    void answer(Response response);

    /** Returns the client's address, or an empty string if it is unknown. */
    default String client() {
      return "";
    }

    /** Returns the client's identity. */
    default Identity identity() {
      return Identity.NOBODY;
    }

    /**
     * Returns whether several shards must behave like one: a {@link Request.GetAll} then sees one
     * instant, and the parts of a {@link Request.Many} take effect in order. Such a caller has no
     * session, and ignores the versions that its writes return.
     */
    default boolean expectsSerialOrder() {
      return false;
    }

    /** See {@link dev.quoin.kv.spi.transport.Responder#holdUntil}. */
    default boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
      return false;
    }

    /** See {@link dev.quoin.kv.spi.transport.Responder#mayWriteNext}. */
    default boolean mayWriteNext() {
      return false;
    }

    /**
     * Fails the request.
     *
     * @param failure a {@link dev.quoin.kv.KvException}; any other exception is treated as a bug
     */
    void fail(Throwable failure);
  }

  /** A write with its context and its caller. */
  interface Write extends Caller {
    RequestContext context();

    Request request();
  }

  /** The pages of a scan. Holds no resources between pages. For one thread at a time. */
  interface Pages {
    /** Returns whether there is another page. Every scan has at least one. */
    boolean hasNext();

    /** Reports the next page like {@link #execute}. {@link #hasNext} is valid only afterwards. */
    void next(Caller caller);
  }
}
