package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/**
 * Converts watch responses to {@link Change} events with resume tokens.
 *
 * @deprecated Use {@link WatchToken#changesIn}.
 */
@Deprecated
public final class ToldChanges {
  private ToldChanges() {}

  /**
   * Returns the changes in a response, in order.
   *
   * @param before the token that was sent in the request
   */
  public static List<Change> of(WatchToken before, Response.Changes response) {
    return before.changesIn(response);
  }
}
