package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;

/** Estimates the memory that an in-flight request uses. */
final class RequestSize {
  /** The overhead of a request beyond its keys and values. */
  private static final long OVERHEAD_BYTES = 128;

  /** An upper bound on the size of a scan page, whatever size is requested. */
  private static final int MAX_PAGE_BYTES = 2 << 20;

  private RequestSize() {}

  static long of(Request request) {
    long more =
        RequestType.of(request) == RequestType.SCAN
            ? Math.min(((Request.Scan) request).scan().pageBytes(), MAX_PAGE_BYTES)
            : OVERHEAD_BYTES * RequestType.parts(request).size();
    return OVERHEAD_BYTES + request.bytes() + more;
  }
}
