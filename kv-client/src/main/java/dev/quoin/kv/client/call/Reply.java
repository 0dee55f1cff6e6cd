package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;

/**
 * Receives the result of a call: exactly one of {@link #answered} and {@link #failed}. Methods may
 * be called on any thread and must not block.
 */
public interface Reply {
  /** Called when the request is handed to a connection. Later failures may be the node's fault. */
  default void sent() {}

  /** Called when an attempt has failed and the call will be retried. */
  default void attemptFailed(KvException failure) {}

  /** Completes the call with a response. */
  void answered(Response response);

  /** Completes the call with a failure. */
  void failed(KvException failure);
}
