package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;

/** About how much memory a request takes while it is under way. */
final class RequestSize {
  /** What one takes beside its keys and values. */
  private static final long FIXED = 128;

  /** A page of a scan is never longer than this, whatever is asked for. */
  private static final int LONGEST_PAGE = 2 << 20;

  private RequestSize() {}

  static long of(Request request) {
    long more =
        RequestType.of(request) == RequestType.SCAN
            ? Math.min(((Request.Scan) request).scan().pageBytes(), LONGEST_PAGE)
            : FIXED * RequestType.parts(request).size();
    return FIXED + request.bytes() + more;
  }
}
