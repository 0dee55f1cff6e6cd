package dev.quoin.kv.http;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;

/** The endpoint that streams the changes to a key range, starting now or at a resume token. */
final class WatchCall {
  /** The header that server-sent event clients send automatically when they reconnect. */
  private static final String LAST_EVENT = "Last-Event-ID";

  private WatchCall() {}

  static NextAction get(HttpCall call) {
    // The first poll does not wait, and its result decides the HTTP status.
    Request.Watch first =
        new Request.Watch(
            call.keyspace(), EntryPage.range(call), token(call).encode(), call.flag("previous"), 0);
    return NextAction.send(
        first, Response.Changes.class, changes -> new NextAction.Watch(first, changes));
  }

  /**
   * Returns the start token. Last-Event-ID takes precedence, because a reconnecting client repeats
   * the original URL with its older token.
   */
  private static WatchToken token(HttpCall call) {
    String last = call.header(LAST_EVENT);
    String text = last == null || last.isBlank() ? call.text("token") : last;
    try {
      return text == null ? WatchToken.NOW : WatchToken.parse(text);
    } catch (KvException e) {
      throw HttpException.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
