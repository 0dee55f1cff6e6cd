package dev.quoin.kv.bench.load;

/** Sends the requests of an open loop. */
public interface Caller {
  /** Sends a request for a key index without blocking. Calls back exactly once, on any thread. */
  void call(int key, Callback callback);

  /** Receives the outcome of one request. */
  interface Callback {
    void accepted();

    /** Called when the server rejected the request as overloaded. */
    void refused();

    /** Called when the request failed for any other reason. */
    void failed(String problem);
  }
}
