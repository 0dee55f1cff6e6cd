package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;

/**
 * Executes requests. An implementation may block and respond before it returns, or return
 * immediately and respond later. Thread-safe.
 */
public interface RequestService {
  /**
   * Executes a request and reports its outcome to {@code caller} once. If this method throws, the
   * dispatcher reports the exception as the outcome.
   */
  void execute(RequestContext context, Request request, Caller caller);

  /** Returns whether this service may block a thread for long on requests of the given kind. */
  default boolean takesLong(RequestKind kind) {
    return kind.takesLong();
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

    /**
     * Fails the request.
     *
     * @param failure a {@link dev.quoin.kv.KvException}; any other exception is treated as a bug
     */
    void fail(Throwable failure);
  }

  /** The pages of a scan. Holds no resources between pages. For one thread at a time. */
  interface Pages {
    /** Returns whether there is another page. Every scan has at least one. */
    boolean hasNext();

    /** Reports the next page like {@link #execute}. {@link #hasNext} is valid only afterwards. */
    void next(Caller caller);
  }
}
