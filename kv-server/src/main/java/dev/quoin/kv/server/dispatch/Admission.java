package dev.quoin.kv.server.dispatch;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Who is let in: at most so many requests at once, with at most so many bytes together. Both
 * figures change in one step, so that neither is ever exceeded and both are exact at any moment.
 * Thread-safe.
 */
final class Admission {
  /** The most requests there can be room for. */
  static final int MAX_REQUESTS = (1 << 23) - 1;

  /** The most bytes there can be room for. */
  static final long MAX_BYTES = (1L << 40) - 1;

  private static final int BYTES_BITS = 40;

  private final int requestLimit;
  private final long byteLimit;
  private final String noRoom;

  /** The number of requests above the number of their bytes. */
  private final AtomicLong inFlight = new AtomicLong();

  Admission(int requestLimit, long byteLimit) {
    if (requestLimit < 1 || requestLimit > MAX_REQUESTS) {
      throw new IllegalArgumentException(
          "requests: " + requestLimit + " (expected: 1 to " + MAX_REQUESTS + ")");
    }
    if (byteLimit < 1 || byteLimit > MAX_BYTES) {
      throw new IllegalArgumentException(
          "bytes: " + byteLimit + " (expected: 1 to " + MAX_BYTES + ")");
    }
    this.requestLimit = requestLimit;
    this.byteLimit = byteLimit;
    this.noRoom =
        "too much is under way (expected: <= %s requests with <= %s bytes)"
            .formatted(requestLimit, byteLimit);
  }

  /** Lets a request in, to {@link #leave} later; false if there is no room. */
  boolean enter(long bytes) {
    long now = inFlight.get();
    while (requests(now) < requestLimit && bytes <= byteLimit - bytes(now)) {
      if (inFlight.compareAndSet(now, now + (1L << BYTES_BITS) + bytes)) {
        return true;
      }
      now = inFlight.get();
    }
    return false;
  }

  void leave(long bytes) {
    inFlight.addAndGet(-(1L << BYTES_BITS) - bytes);
  }

  int requests() {
    return requests(inFlight.get());
  }

  long bytes() {
    return bytes(inFlight.get());
  }

  /** Returns what whoever finds no room is told, made before: it is told often when it is. */
  String noRoom() {
    return noRoom;
  }

  private static int requests(long packed) {
    return (int) (packed >>> BYTES_BITS);
  }

  private static long bytes(long packed) {
    return packed & MAX_BYTES;
  }
}
