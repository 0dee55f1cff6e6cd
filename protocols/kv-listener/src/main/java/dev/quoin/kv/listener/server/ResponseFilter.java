package dev.quoin.kv.listener.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Replaces the results of reads that do not fit in the memory budget with failures. The result of a
 * transaction that writes is never replaced, because it may hold the only copy of a value.
 */
final class ResponseFilter {
  private ResponseFilter() {}

  static Response admit(MemoryBudget memory, Response response, Supplier<KvException> overloaded) {
    long bytes = ResponseSize.payloadBytes(response);
    if (bytes <= MemoryBudget.SMALL_BYTES || memory.hasRoom(bytes)) {
      return response;
    }
    Response.Failed refused = Response.Failed.of(overloaded.get());
    if (!(response instanceof Response.Many many)) {
      return hasWrites(response) ? response : refused;
    }
    List<Response> parts = new ArrayList<>(many.responses().size());
    long sum = 0;
    for (Response part : many.responses()) {
      long more = ResponseSize.payloadBytes(part);
      boolean fits =
          more <= MemoryBudget.SMALL_BYTES || memory.hasRoom(sum + more) || hasWrites(part);
      sum += fits ? more : 0;
      parts.add(fits ? part : refused);
    }
    return new Response.Many(parts);
  }

  private static boolean hasWrites(Response response) {
    if (response instanceof Response.Seen seen) {
      return hasWrites(seen.response());
    } else if (response instanceof Response.Many many) {
      return many.responses().stream().anyMatch(ResponseFilter::hasWrites);
    }
    return response instanceof Response.Transacted transacted
        && !transacted.responses().stream().allMatch(part -> part instanceof Response.Found);
  }
}
