package dev.quoin.kv.server.dispatch;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number and total size of in-flight requests. Both counters are updated in one atomic
 * step, so they are always exact and never exceed their limits. Thread-safe.
 */
final class Admission {
  /** The highest supported request limit. */
  static final int MAX_REQUESTS = (1 << 23) - 1;

  /** The highest supported byte limit. */
  static final long MAX_BYTES = (1L << 40) - 1;

  private static final int BYTES_BITS = 40;

  private final int requestLimit;
  private final long byteLimit;
  private final String rejectionMessage;

  /** The request count in the high bits, and the byte count in the low {@link #BYTES_BITS} bits. */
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
    this.rejectionMessage =
        "too many requests are in flight (limits: %s requests, %s bytes)"
            .formatted(requestLimit, byteLimit);
  }

  /** Admits a request, to be {@linkplain #release released} later. Returns false if full. */
  boolean tryAcquire(long bytes) {
    long now = inFlight.get();
    while (requests(now) < requestLimit && bytes <= byteLimit - bytes(now)) {
      if (inFlight.compareAndSet(now, now + (1L << BYTES_BITS) + bytes)) {
        return true;
      }
      now = inFlight.get();
    }
    return false;
  }

  void release(long bytes) {
    inFlight.addAndGet(-(1L << BYTES_BITS) - bytes);
  }

  int requests() {
    return requests(inFlight.get());
  }

  long bytes() {
    return bytes(inFlight.get());
  }

  /** Returns the rejection message, which is built in advance to keep rejections cheap. */
  String rejectionMessage() {
    return rejectionMessage;
  }

  private static int requests(long packed) {
    return (int) (packed >>> BYTES_BITS);
  }

  private static long bytes(long packed) {
    return packed & MAX_BYTES;
  }
}
