package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the total size of the responses that are sent in one message. Thread-safe. */
@Internal
public final class ResponseBudget implements AutoCloseable {
  /** The maximum size of the keys and values in one message. */
  public static final long MAX_BYTES = KeyspaceReader.MAX_RESPONSE_BYTES;

  /** The size of the changes in one response to a watch, unless one part is larger. */
  public static final long MAX_CHANGES_BYTES = 4 << 20;

  private static final Response OVER_BUDGET =
      new Response.Failed(
          ErrorCode.OVERLOADED,
          Outcome.NOT_APPLIED,
          "the responses to this group of requests need too much memory; retry the request separately");

  private final WorkingMemory.Reservation memory;
  private final AtomicLong bytes = new AtomicLong();

  /** Creates a budget that holds its responses in {@code memory} until it is closed. */
  public ResponseBudget(WorkingMemory memory) {
    this.memory = memory.reserve();
  }

  /** Returns the response, or OVERLOADED if it exceeds the budget. The first always fits. */
  public Response take(Response response) {
    Entry entry = response instanceof Response.Found found ? found.entry() : null;
    long size = entry == null ? 0 : (long) entry.key().length() + entry.value().length();
    if (size == 0) {
      return response;
    }
    long total = bytes.addAndGet(size);
    if (total > size && (total > MAX_BYTES || !memory.tryGrowWithinLimit(total))) {
      bytes.addAndGet(-size);
      return OVER_BUDGET;
    }
    return response;
  }

  @Override
  public void close() {
    memory.close();
  }

  /**
   * Returns the parts that fit in one response, and at least one. Omitted parts do not advance the
   * watch token, so the client requests them again.
   *
   * @param first the index of the part to begin with; rotate it so that no shard starves
   */
  public static List<Part> fit(List<Part> parts, int first) {
    List<Part> kept = new ArrayList<>(parts.size());
    long total = 0;
    for (int i = 0; i < parts.size(); i++) {
      Part part = fit(parts.get(Math.floorMod(first + i, parts.size())));
      long size = bytes(part);
      if (size == 0 || total == 0 || total + size <= MAX_CHANGES_BYTES) {
        kept.add(part);
        total += size;
      }
    }
    kept.sort(Comparator.comparingLong(Part::group));
    return kept;
  }

  /** Drops the previous value of each change that would otherwise exceed {@link #MAX_BYTES}. */
  public static Part fit(Part part) {
    if (part.changes().stream().allMatch(change -> bytes(change) <= MAX_BYTES)) {
      return part;
    }
    return new Part(
        part.group(),
        part.position(),
        part.changes().stream()
            .map(change -> bytes(change) <= MAX_BYTES ? change : change.withoutPrevious())
            .toList());
  }

  /** Returns the size of the keys and values of a part's changes. */
  public static long bytes(Part part) {
    long bytes = 0;
    for (Response.Changed change : part.changes()) {
      bytes += bytes(change);
    }
    return bytes;
  }

  private static long bytes(Response.Changed change) {
    Bytes value = change.value();
    Bytes previous = change.previous();
    return (long) change.key().length()
        + (value == null ? 0 : value.length())
        + (previous == null ? 0 : previous.length());
  }
}
