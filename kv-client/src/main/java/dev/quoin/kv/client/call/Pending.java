package dev.quoin.kv.client.call;

/** A handle for cancelling a call in progress. */
@FunctionalInterface
public interface Pending {
  /** The handle of a call that has already completed. */
  Pending ENDED = () -> {};

  /**
   * Cancels the call. Unless it has already completed, it fails with {@code CANCELLED}, and with
   * the outcome {@code IN_DOUBT} if a write may have been sent.
   */
  void cancel();
}
