package dev.quoin.kv.netty.server;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces responses that do not fit in the memory budget with failures. Only read results can be
 * large, so such a failure never hides a successful write. The exception is a transaction that both
 * reads and writes, whose failure is reported as {@code IN_DOUBT}.
 */
final class ResponseBudget {
  private ResponseBudget() {}

  static Response admit(MemoryBudget memory, Response response, Supplier<KvException> overloaded) {
    long bytes = bytes(response);
    if (bytes <= MemoryBudget.SMALL_BYTES || memory.hasRoom(bytes)) {
      return response;
    }
    Response.Failed refused = Response.Failed.of(overloaded.get());
    if (response instanceof Response.Transacted transacted && hasWrites(transacted)) {
      return new Response.Failed(refused.code(), Outcome.IN_DOUBT, refused.message());
    }
    if (!(response instanceof Response.Many many)) {
      return refused;
    }
    List<Response> parts = new ArrayList<>(many.responses().size());
    long sum = 0;
    for (Response part : many.responses()) {
      long more = bytes(part);
      boolean fits = more <= MemoryBudget.SMALL_BYTES || memory.hasRoom(sum + more);
      sum += fits ? more : 0;
      parts.add(fits ? part : refused);
    }
    return new Response.Many(parts);
  }

  private static boolean hasWrites(Response.Transacted response) {
    return !response.responses().stream().allMatch(part -> part instanceof Response.Found);
  }

  private static long bytes(Response response) {
    if (response instanceof Response.Found found) {
      Entry entry = found.entry();
      return entry == null ? 0 : bytes(entry);
    } else if (response instanceof Response.Loaded loaded) {
      Entry entry = loaded.entry();
      return entry == null ? 0 : bytes(entry);
    } else if (response instanceof Response.Invalidated invalidated) {
      return invalidated.keys().stream().mapToLong(Bytes::length).sum();
    } else if (response instanceof Response.Many many) {
      return bytesOfAll(many.responses());
    } else if (response instanceof Response.Transacted transacted) {
      return bytesOfAll(transacted.responses());
    } else if (response instanceof Response.Entries entries) {
      return bytes(entries.entries());
    } else if (response instanceof Response.Page page) {
      return bytes(page.entries());
    } else if (response instanceof Response.Changes changes) {
      return bytes(changes);
    }
    return response instanceof Response.Seen seen ? bytes(seen.response()) : 0;
  }

  private static long bytesOfAll(List<Response> parts) {
    long sum = 0;
    for (Response part : parts) {
      sum += bytes(part);
    }
    return sum;
  }

  private static long bytes(Response.Changes changes) {
    long sum = 0;
    for (Response.Changes.Part part : changes.parts()) {
      for (Response.Changed changed : part.changes()) {
        sum += changed.key().length() + bytes(changed.value()) + bytes(changed.previous());
      }
    }
    return sum;
  }

  private static long bytes(@Nullable Bytes value) {
    return value == null ? 0 : value.length();
  }

  private static long bytes(List<Entry> entries) {
    long sum = 0;
    for (Entry entry : entries) {
      sum += bytes(entry);
    }
    return sum;
  }

  private static long bytes(Entry entry) {
    return (long) entry.key().length() + entry.value().length();
  }
}
