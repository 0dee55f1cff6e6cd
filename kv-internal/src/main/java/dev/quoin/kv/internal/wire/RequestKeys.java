package dev.quoin.kv.internal.wire;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Request;

/**
 * Limits the number of keys in one request by the node's heap. A key can take a few bytes in a
 * frame and several hundred as objects, so the size of a frame does not bound its memory.
 */
public final class RequestKeys {
  /** The heap that a standalone node needs for each key of a request. */
  public static final int HEAP_PER_KEY = 512;

  /** The number of keys at which a transport stops decoding. */
  public static final long MAX_DECODED = HeapShare.WHOLE.heapBytes() / HEAP_PER_KEY;

  /** The approximate size of the objects that hold a decoded key. */
  public static final int DECODED_KEY_BYTES = 64;

  private RequestKeys() {}

  /** Returns the number of keys, ranges, checks and parts that a request lists. */
  public static int count(Request request) {
    return switch (request) {
      case Request.GetAll getAll -> getAll.keys().size();
      case Request.Batch batch -> batch.batch().writes().size();
      case Request.Many _, Request.WriteAll _ -> request.subrequests().size();
      case Request.OpenSnapshot open -> open.parts().size();
      case Request.Revalidate revalidate -> revalidate.ranges().size();
      case Request.ReadSnapshot read -> count(read.read());
      case Request.Transact transact ->
          transact.checks().size() + transact.then().size() + transact.otherwise().size();
      default -> 0;
    };
  }

  /** Throws TOO_LARGE if a request has more than {@code max} keys. */
  public static void check(long keys, long max) {
    if (keys > max) {
      throw tooMany(max);
    }
  }

  /** Returns the failure of a request with more than {@code max} keys. */
  public static KvException tooMany(long max) {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE,
        "the request names more than %s keys, which is the limit for this node's heap; send fewer keys at a time"
            .formatted(max));
  }
}
