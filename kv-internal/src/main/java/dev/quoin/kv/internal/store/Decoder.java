package dev.quoin.kv.internal.store;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.function.Function;

/** Turns the response to a request into the result of a call, or throws the call's failure. */
@FunctionalInterface
public interface Decoder<T> {
  T decode(Request request, Response response);

  /** Returns a decoder for a request whose response has only one type. */
  static <R extends Response, T> Decoder<T> of(Class<R> kind, Function<R, T> result) {
    return (request, response) -> result.apply(as(kind, response, request));
  }

  /** Casts a response to {@code kind}, or throws {@code INTERNAL} if it has another type. */
  static <R extends Response> R as(Class<R> kind, Response response, Request request) {
    if (kind.isInstance(response)) {
      return kind.cast(response);
    }
    throw new KvException(
        ErrorCode.INTERNAL,
        request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
        "the node responded to %s with %s instead of %s"
            .formatted(
                request.getClass().getSimpleName(),
                response.getClass().getSimpleName(),
                kind.getSimpleName()));
  }
}
