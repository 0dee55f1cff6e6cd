package dev.quoin.kv.netty.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.internal.ResponseSize;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Replaces responses that do not fit in the memory budget with failures. Only read results can be
 * large, so such a failure never hides a successful write. The exception is a transaction that both
 * reads and writes, whose failure is reported as {@code IN_DOUBT}.
 */
final class ResponseBudget {
  private ResponseBudget() {}

  static Response admit(MemoryBudget memory, Response response, Supplier<KvException> overloaded) {
    long bytes = ResponseSize.payloadBytes(response);
    if (bytes <= MemoryBudget.SMALL_BYTES || memory.hasRoom(bytes)) {
      return response;
    }
    Response.Failed refused = Response.Failed.of(overloaded.get());
    if (!(response instanceof Response.Many many)) {
      return replace(response, refused);
    }
    List<Response> parts = new ArrayList<>(many.responses().size());
    long sum = 0;
    for (Response part : many.responses()) {
      long more = ResponseSize.payloadBytes(part);
      boolean fits = more <= MemoryBudget.SMALL_BYTES || memory.hasRoom(sum + more);
      sum += fits ? more : 0;
      parts.add(fits ? part : replace(part, refused));
    }
    return new Response.Many(parts);
  }

  private static Response replace(Response response, Response.Failed refused) {
    return hasWrites(response)
        ? new Response.Failed(refused.code(), Outcome.IN_DOUBT, refused.message())
        : refused;
  }

  private static boolean hasWrites(Response response) {
    if (response instanceof Response.Seen seen) {
      return hasWrites(seen.response());
    } else if (response instanceof Response.Many many) {
      return many.responses().stream().anyMatch(ResponseBudget::hasWrites);
    }
    return response instanceof Response.Transacted transacted
        && !transacted.responses().stream().allMatch(part -> part instanceof Response.Found);
  }
}
