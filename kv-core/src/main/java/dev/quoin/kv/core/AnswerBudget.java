package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** How much the answers that travel together may have. For one thread at a time. */
public final class AnswerBudget {
  /** The most bytes of keys and values that are read for one answer. */
  public static final long MAX_BYTES = KeyspaceReader.MAX_ANSWER_BYTES;

  private static final long MAX_CHANGES_BYTES = 4 << 20;

  private static final Response TOO_MUCH =
      new Response.Failed(
          ErrorCode.OVERLOADED,
          Outcome.NOT_APPLIED,
          "the answers that travel together have more than " + MAX_BYTES + " bytes");

  private long bytes;

  /** Makes one of which nothing is used. */
  public AnswerBudget() {}

  /**
   * Returns an answer, or a refusal in its place if there is no room; the first one always fits.
   */
  public Response take(Response response) {
    Entry entry = response instanceof Response.Found found ? found.entry() : null;
    long more = entry == null ? 0 : (long) entry.key().length() + entry.value().length();
    if (bytes > 0 && bytes + more > MAX_BYTES) {
      return TOO_MUCH;
    }
    bytes += more;
    return response;
  }

  /**
   * Returns as much of the changes as one answer may carry, and at least one part. The parts left
   * out do not advance the watch's token, so they are asked for again.
   *
   * @param first the index of the part to begin with; rotate it so that no shard starves
   */
  public static List<Part> fit(List<Part> parts, int first) {
    List<Part> kept = new ArrayList<>(parts.size());
    long total = 0;
    for (int i = 0; i < parts.size(); i++) {
      Part part = fit(parts.get(Math.floorMod(first + i, parts.size())));
      long size = part.changes().stream().mapToLong(AnswerBudget::bytes).sum();
      if (size == 0 || total == 0 || total + size <= MAX_CHANGES_BYTES) {
        kept.add(part);
        total += size;
      }
    }
    kept.sort(Comparator.comparingLong(Part::group));
    return kept;
  }

  /** Drops the previous value of a change that would not fit into an answer with it. */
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

  private static long bytes(Response.Changed change) {
    Bytes value = change.value();
    Bytes previous = change.previous();
    return (long) change.key().length()
        + (value == null ? 0 : value.length())
        + (previous == null ? 0 : previous.length());
  }
}
