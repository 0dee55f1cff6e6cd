package dev.quoin.kv.bench.load;

/** Sends the requests of an open loop. */
public interface Caller {
  /**
   * Sends one request without blocking, and invokes the callback exactly once, on any thread.
   *
   * @param key the index of a key in the payload
   */
  void call(int key, Callback callback);

  /** Receives the outcome of one request. */
  interface Callback {
    /** Called when the request succeeded. */
    void accepted();

    /** Called when the server rejected the request as overloaded. */
    void refused();

    /** Called when the request failed for any other reason. */
    void failed(String problem);
  }
}
