package dev.quoin.kv.client.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the highest log index that this client has seen in each group. This gives sequential reads
 * the read-your-writes and monotonic-reads guarantees on any replica. Thread-safe.
 *
 * <p>A node reports its log position only if the request carries a read token. A sequential read
 * sends the position that the replica must have reached. Other requests send an empty token, just
 * to learn the position. Plain puts and batches send no token, because the version that they return
 * contains the log index.
 */
public final class ReadTokens {
  /** The token with no log positions. */
  static final Bytes NOTHING = ReadToken.NOTHING.encode();

  private final Map<Long, Long> seen = new ConcurrentHashMap<>();

  /** Records that a response reflects a group's log up to {@code index}. */
  public void advance(long group, long index) {
    Long known = seen.get(group);
    if (known == null || known < index) {
      seen.merge(group, index, Math::max);
    }
  }

  /**
   * Returns the token for a request to one group, or null if it needs none.
   *
   * @param mapped the groups in the client's shard map. A later group that it lacks may be a child
   *     of this one, and lets a node detect that it has missed a split
   */
  public @Nullable Bytes of(Request request, long group, Set<Long> mapped) {
    if (isSequential(request)) {
      Map<Long, Long> relevant = new HashMap<>(2);
      seen.forEach(
          (other, index) -> {
            if (other == group || (other > group && !mapped.contains(other))) {
              relevant.put(other, index);
            }
          });
      return relevant.isEmpty() ? NOTHING : new ReadToken(relevant).encode();
    }
    boolean returnsVersion =
        RequestType.of(request) == RequestType.BATCH || RequestType.isPlainPut(request);
    return returnsVersion ? null : NOTHING;
  }

  /** Returns the token for a request whose target group is unknown. */
  public Bytes of(Request request) {
    return isSequential(request) ? new ReadToken(seen).encode() : NOTHING;
  }

  private static boolean isSequential(Request request) {
    return request.consistency() == Consistency.SEQUENTIAL;
  }

  /** Merges the tokens of two requests in the same batch. */
  public static @Nullable Bytes join(@Nullable Bytes one, @Nullable Bytes other) {
    if (one == null || one.equals(NOTHING)) {
      return other == null ? one : other;
    }
    return other == null || other.equals(NOTHING)
        ? one
        : ReadToken.decode(one).merge(ReadToken.decode(other)).encode();
  }

  /** Returns a reply that records a response's read token and forwards the inner response. */
  public Reply unwrapping(Request request, Reply reply) {
    return new ForwardingReply(reply) {
      @Override
      public void answered(Response response) {
        if (!(response instanceof Response.Seen envelope)) {
          reply.answered(response);
          return;
        }
        try {
          ReadToken.decode(envelope.token()).seen().forEach(ReadTokens.this::advance);
        } catch (KvException e) {
          reply.failed(
              new KvException(
                  ErrorCode.INTERNAL,
                  request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
                  "the node returned a malformed read token: " + e.getMessage(),
                  e));
          return;
        }
        reply.answered(envelope.response());
      }
    };
  }
}
