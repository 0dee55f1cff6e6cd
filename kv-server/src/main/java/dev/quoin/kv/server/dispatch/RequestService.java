package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;

/**
 * Who carries requests out. Thread-safe. It may block and answer before it returns, or return at
 * once and answer later: no thread is held meanwhile.
 */
public interface RequestService {
  /**
   * Carries a request out and tells the caller what became of it, once. What this throws is told to
   * the caller as well.
   */
  void execute(RequestContext context, Request request, Caller caller);

  /** Returns whether a request of a kind may hold its thread for long here. */
  default boolean takesLong(RequestKind kind) {
    return kind.takesLong();
  }

  /** Begins a scan. */
  Pages scan(RequestContext context, Request.Scan scan);

  /**
   * Who waits for what becomes of a request. Does not block. For any thread; what it is told after
   * the first time goes nowhere.
   */
  interface Caller {
    /** Is told the answer. */
    void answer(Response response);

    /** Returns from where the request came, or an empty text if that is not known. */
    default String client() {
      return "";
    }

    /**
     * Is told of a failure.
     *
     * @param failure a {@link dev.quoin.kv.KvException}; whatever else is a defect of this software
     */
    void fail(Throwable failure);
  }

  /** The pages of a scan. Holds nothing between two of them. For one thread at a time. */
  interface Pages {
    /** Returns whether there is another page; there always is a first one. */
    boolean hasNext();

    /** Reads the next page, as {@link #execute}; {@link #hasNext} is right when it is answered. */
    void next(Caller caller);
  }
}
