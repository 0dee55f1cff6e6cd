package dev.quoin.kv.spi.transport;

/** The client's handle to a call in flight. Thread-safe and non-blocking. */
public interface Call {
  /**
   * Allows the node to send {@code responses} more responses of a stream. A call starts with credit
   * for one response, so only streaming calls need this method.
   */
  void request(int responses);

  /**
   * Cancels the call if it has not ended, and notifies the node. The listener receives {@code
   * CANCELLED}. A write that may have been sent has the outcome {@code IN_DOUBT} and may still take
   * effect.
   */
  void cancel();
}
