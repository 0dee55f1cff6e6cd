package dev.quoin.kv.netty.server;

/**
 * What has arrived on a connection and was not handed on: a part of a request, or requests that
 * wait for their turn. A part has a time limit from its first byte, so that nobody holds memory by
 * saying half of something. Not thread-safe: for the event loop of the connection.
 */
final class InboundBudget {
  /** What a peer has to send in a second for its request to be waited for. */
  private static final long LEAST_BYTES_PER_SECOND = 64 << 10;

  /** The same, and the time there is for any request, while memory is short. */
  private static final long LEAST_BYTES_PER_SECOND_IF_SHORT = 1 << 20;

  private static final long PATIENCE_IF_SHORT_NANOS = 1_000_000_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final Service service;
  private final MemoryReservation share;
  private boolean incomplete;
  private long beganNanos;

  InboundBudget(Service service) {
    this.service = service;
    this.share = new MemoryReservation(service.memory());
  }

  /** Nothing is held any more. */
  void whole() {
    incomplete = false;
    share.record(0);
  }

  /** Holds a part of a request, unless there is no room for it. */
  boolean holdPart(int bytes) {
    if (!incomplete) {
      incomplete = true;
      beganNanos = service.clock().nanos();
    }
    return share.resize(bytes);
  }

  /** Holds requests that wait; false if that is more than there should be. */
  boolean holdWaiting(int bytes) {
    incomplete = false;
    share.record(bytes);
    return bytes <= Memory.SMALL_BYTES || service.memory().hasRoom(0);
  }

  /** Gives a part its time anew: it could not arrive, as nobody read it. */
  void readOn() {
    beganNanos = service.clock().nanos();
  }

  boolean isOverdue(long now) {
    if (!incomplete) {
      return false;
    }
    boolean isShort = service.memory().isShort();
    long patience = service.options().handshakeTimeout().toNanos();
    long rate = isShort ? LEAST_BYTES_PER_SECOND_IF_SHORT : LEAST_BYTES_PER_SECOND;
    long base = isShort ? Math.min(patience, PATIENCE_IF_SHORT_NANOS) : patience;
    return now - beganNanos >= base + share.bytes() * NANOS_PER_SECOND / rate;
  }
}
