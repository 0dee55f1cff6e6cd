package dev.quoin.kv.client.call;

import dev.quoin.kv.spi.transport.Call;

/** A handle for cancelling a call in progress. */
@FunctionalInterface
public interface Pending extends Call {
  /** The handle of a call that has already completed. */
  Pending ENDED = () -> {};

  /**
   * Cancels the call. Unless it has already completed, it fails with {@code CANCELLED}, and with
   * the outcome {@code IN_DOUBT} if a write may have been sent.
   */
  @Override
  void cancel();

  /** Does nothing, because the client expects one response to each call. */
  @Override
  default void request(int responses) {}
}
