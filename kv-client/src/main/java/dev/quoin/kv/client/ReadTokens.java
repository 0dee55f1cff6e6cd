package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How far into the log of each group the calls of this client have seen, so that its sequential
 * reads see its own writes and never go back, whichever replica answers. Thread-safe.
 *
 * <p>Whoever sends a token is told how far the answer has seen. Only a sequential read says what it
 * must see; others send the token of nothing, just to be told. A write that is answered by the
 * version of what it wrote sends none: the version begins with the index.
 */
final class ReadTokens {
  /** The token of whoever has seen nothing. */
  static final Bytes NOTHING = ReadToken.NOTHING.encode();

  private final Map<Long, Long> seen = new ConcurrentHashMap<>();

  /** Takes note that an answer has seen the log of a group up to an index. */
  void saw(long group, long index) {
    Long known = seen.get(group);
    if (known == null || known < index) {
      seen.merge(group, index, Math::max);
    }
  }

  /** Returns the token for a request to one group, or null if it needs none. */
  @Nullable Bytes of(Request request, long group) {
    if (isSequential(request)) {
      Long index = seen.get(group);
      return index == null ? NOTHING : new ReadToken(Map.of(group, index)).encode();
    }
    boolean tellsVersion =
        RequestType.of(request) == RequestType.BATCH || RequestType.isPlainPut(request);
    return tellsVersion ? null : NOTHING;
  }

  /** Returns the token for a request of which it is not known whom it is for. */
  Bytes of(Request request) {
    return isSequential(request) ? new ReadToken(seen).encode() : NOTHING;
  }

  private static boolean isSequential(Request request) {
    return request.consistency() == Consistency.SEQUENTIAL;
  }

  /** Returns the token of requests that travel together. */
  static @Nullable Bytes join(@Nullable Bytes one, @Nullable Bytes other) {
    if (one == null || one.equals(NOTHING)) {
      return other == null ? one : other;
    }
    return other == null || other.equals(NOTHING)
        ? one
        : ReadToken.decode(one).merge(ReadToken.decode(other)).encode();
  }

  /** Returns a reply that keeps what an answer says of the logs, and passes on the answer. */
  Reply unpacking(Request request, Reply reply) {
    return new Reply() {
      @Override
      public void answered(Response response) {
        if (!(response instanceof Response.Seen answer)) {
          reply.answered(response);
          return;
        }
        try {
          ReadToken.decode(answer.token()).seen().forEach(ReadTokens.this::saw);
        } catch (KvException e) {
          reply.failed(
              new KvException(
                  ErrorCode.INTERNAL,
                  request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
                  "a node answered with a read token that is none: " + e.getMessage(),
                  e));
          return;
        }
        reply.answered(answer.response());
      }

      @Override
      public void failed(KvException failure) {
        reply.failed(failure);
      }
    };
  }
}
