package dev.quoin.kv.internal.watch;

import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.List;

/**
 * The layout of a position in the history of changes: the number of a write, followed by the offset
 * of a change within it. In a cluster, that number is the index of a log entry.
 */
public final class ChangePositions {
  public static final int OFFSET_BITS = 20;

  private ChangePositions() {}

  /**
   * Returns the log entries that a cluster's response to a watch has shown. A part without changes
   * shows nothing, so an idle watch makes no sequential read wait for a replica to catch up.
   */
  public static ReadToken shownBy(Response.Changes response) {
    ReadToken shown = ReadToken.NOTHING;
    for (Response.Changes.Part part : response.parts()) {
      List<Response.Changed> changes = part.changes();
      if (!changes.isEmpty()) {
        long last = changes.getLast().position();
        shown = shown.with(part.group(), last >>> OFFSET_BITS);
      }
    }
    return shown;
  }
}
