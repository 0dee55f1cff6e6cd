package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Responds to a scan with backpressure: it sends a page whenever the responder is ready. */
final class PageSource {
  private final Responder responder;
  private final int pages;
  private final Bytes value;
  private int sent;
  private boolean stalled;

  PageSource(Responder responder, int pages, Bytes value) {
    this.responder = responder;
    this.pages = pages;
    this.value = value;
  }

  /** Starts sending, and continues each time the responder becomes ready. */
  void start() {
    responder.onReady(this::proceed);
    proceed();
  }

  private synchronized void proceed() {
    while (sent < pages && responder.isReady()) {
      sent++;
      responder.answer(page(sent, sent < pages, value), sent == pages);
    }
    stalled = sent < pages;
  }

  synchronized int sent() {
    return sent;
  }

  /** Returns whether pages remain that cannot be sent now. */
  synchronized boolean isStalled() {
    return stalled;
  }

  /** Returns a page with one entry, whose version is the page number. */
  static Response.Page page(int number, boolean more, Bytes value) {
    return new Response.Page(List.of(new Entry(Bytes.EMPTY, value, new Version(number, 0))), more);
  }

  static long numberOf(@Nullable Response page) {
    return page instanceof Response.Page some ? some.entries().get(0).version().index() : -1;
  }
}
