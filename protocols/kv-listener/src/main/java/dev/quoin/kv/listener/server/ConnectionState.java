package dev.quoin.kv.listener.server;

/**
 * The states of a server connection. {@link ConnectionLifecycle} makes the transitions:
 *
 * <pre>
 *   NEW ──first request──▶ OPEN ──the listener drains──▶ DRAINING or FINISHING
 *    │                      │                                │
 *    │ close                │ close                          │ close
 *    ▼                      ▼                                ▼
 *   REJECTING            CLOSING ──the listener drains──▶ STOPPING
 * </pre>
 *
 * A drain treats {@code NEW} like {@code OPEN}, and {@code REJECTING} like {@code CLOSING}. The
 * socket can close in any state: because the client has closed it, because the client has left its
 * responses unread for the write stall timeout, or because the listener has stopped waiting.
 */
enum ConnectionState {
  /**
   * The client has made no request. Input is parsed. The handshake timeout applies while the
   * listener is at its connection limit.
   */
  NEW,

  /** Input is parsed, and an incomplete request has a receive timeout. */
  OPEN,

  /**
   * The protocol has asked the client to disconnect. Input is parsed, so that new requests can be
   * rejected. The socket closes when all requests have ended and the client has stopped reading.
   */
  DRAINING,

  /**
   * The listener drains, and the protocol cannot say so. The commands that have arrived still run.
   * Further input is read and dropped, because some clients read only after they have sent all.
   */
  FINISHING,

  /**
   * A client that was never admitted gets its final message. Input is dropped, and the socket
   * closes a second after the message is sent.
   */
  REJECTING,

  /**
   * An admitted client gets its last responses. Input is dropped, and the socket closes when the
   * client has stopped reading and sending. One that only sends may read afterwards, so it gets the
   * handshake timeout.
   */
  CLOSING,

  /** Like {@link #CLOSING}, but the listener drains, and waits only for a client that reads. */
  STOPPING;

  boolean dropsInput() {
    return this == FINISHING || isClosing();
  }

  /** Returns whether the listener waits for this connection. */
  boolean isDraining() {
    return this == DRAINING || this == FINISHING || this == STOPPING;
  }

  /** Returns whether {@link GracefulClose} has replaced the protocol's handlers. */
  boolean isClosing() {
    return this == REJECTING || this == CLOSING || this == STOPPING;
  }
}
