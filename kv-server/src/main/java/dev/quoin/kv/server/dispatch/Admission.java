package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.internal.Share;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number and total size of in-flight requests. Both counters are updated in one atomic
 * step, so they are always exact. Thread-safe.
 *
 * <p>One tenant may use the whole of a limit. Its requests cannot be recalled, so the others then
 * draw on a reserve of a further quarter: each may hold as much as is left of it (Choudhury and
 * Hahne, "Dynamic Queue Length Thresholds", 1998). Tenants that hold more are rejected until the
 * total is below the limit again.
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

  /** Each tenant's part of {@link #inFlight}. A tenant without requests has no entry. */
  private final Map<String, Long> held = new ConcurrentHashMap<>();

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

  /** Returns a limit plus its reserve. */
  static long withReserve(long limit) {
    return limit + limit / 4;
  }

  /**
   * Admits a request, to be {@linkplain #release released} later. Returns false if full.
   *
   * @param tenant empty if the client is not a {@link Tenant}, and so gets nothing of the reserve
   */
  boolean tryAcquire(String tenant, long bytes) {
    for (long now = inFlight.get(); hasRoom(now, tenant, bytes); now = inFlight.get()) {
      if (inFlight.compareAndSet(now, now + packed(bytes))) {
        charge(tenant, packed(bytes));
        return true;
      }
    }
    return false;
  }

  private boolean hasRoom(long now, String tenant, long bytes) {
    boolean countFits = requests(now) < requestLimit;
    // One request may exceed a limit that has shrunk, so that the largest can still run.
    long limit = Math.min(byteLimit, Share.REQUESTS.lower(byteLimit) + bytes);
    boolean sizeFits = bytes <= limit - bytes(now);
    if ((countFits && sizeFits) || tenant.isEmpty()) {
      return countFits && sizeFits;
    }
    long own = held.getOrDefault(tenant, 0L);
    return (countFits || fitsReserve(requests(own) + 1L, requests(now), requestLimit, MAX_REQUESTS))
        && (sizeFits || fitsReserve(bytes(own) + bytes, bytes(now), limit, MAX_BYTES));
  }

  private static boolean fitsReserve(long wanted, long total, long limit, long max) {
    return wanted <= Math.min(limit, Math.min(withReserve(limit), max) - total);
  }

  void release(String tenant, long bytes) {
    inFlight.addAndGet(-packed(bytes));
    charge(tenant, -packed(bytes));
  }

  private void charge(String tenant, long change) {
    if (!tenant.isEmpty()) {
      held.merge(tenant, change, (one, other) -> one + other == 0 ? null : one + other);
    }
  }

  private static long packed(long bytes) {
    return (1L << BYTES_BITS) + bytes;
  }

  int requests() {
    return requests(inFlight.get());
  }

  long bytes() {
    return bytes(inFlight.get());
  }

  /** Returns the rejection message, which is built in advance to keep rejections cheap. */
  String rejectionMessage() {
    return Share.REQUESTS.lower(byteLimit) == byteLimit
        ? rejectionMessage
        : rejectionMessage
            + "; the limit in bytes is lower now, because stored data takes much of the heap";
  }

  private static int requests(long packed) {
    return (int) (packed >>> BYTES_BITS);
  }

  private static long bytes(long packed) {
    return packed & MAX_BYTES;
  }
}
