package dev.quoin.kv.listener.server;

/**
 * Accounts for the bytes that a connection has received but not yet dispatched: an incomplete
 * request or pipelined requests. An incomplete request has a timeout from its first byte, so a
 * client cannot pin memory by never finishing it. {@link ConnectionGuard} decides whom it applies
 * to. Not thread-safe: used on the event loop.
 */
final class InboundBudget {
  /** The minimum rate at which a client must send a request. */
  private static final long MIN_BYTES_PER_SECOND = 64 << 10;

  /** The stricter minimum rate and base timeout that apply while memory is low. */
  private static final long LOW_MEMORY_MIN_BYTES_PER_SECOND = 1 << 20;

  private static final long LOW_MEMORY_TIMEOUT_NANOS = 1_000_000_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final ListenerContext shared;
  private final MemoryReservation reservation;
  private boolean incomplete;
  private long beganNanos;

  InboundBudget(ListenerContext shared) {
    this.shared = shared;
    this.reservation = new MemoryReservation(shared.memory());
  }

  /** Records that no bytes are buffered. */
  void clearInbound() {
    incomplete = false;
    reservation.record(0);
  }

  /** Reserves memory for an incomplete request; returns false if the budget is exhausted. */
  boolean reservePartial(int bytes) {
    if (!incomplete) {
      incomplete = true;
      beganNanos = shared.clock().nanos();
    }
    return reservation.resize(bytes);
  }

  /** Records the size of pipelined requests. */
  void trackPipelined(int bytes) {
    incomplete = false;
    reservation.record(bytes);
  }

  /** Restarts the receive timeout after a pause, during which the request could not arrive. */
  void resume() {
    beganNanos = shared.clock().nanos();
  }

  boolean isOverdue(long now) {
    if (!incomplete) {
      return false;
    }
    boolean isLow = shared.memory().isLow();
    long timeout = shared.options().handshakeTimeout().toNanos();
    long rate = isLow ? LOW_MEMORY_MIN_BYTES_PER_SECOND : MIN_BYTES_PER_SECOND;
    long base = isLow ? Math.min(timeout, LOW_MEMORY_TIMEOUT_NANOS) : timeout;
    return now - beganNanos >= base + reservation.bytes() * NANOS_PER_SECOND / rate;
  }
}
