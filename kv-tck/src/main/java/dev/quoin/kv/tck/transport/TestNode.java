package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A node that does what a test says: unless told otherwise it keeps requests for the test. */
final class TestNode implements RequestHandler {
  /**
   * A request that has arrived.
   *
   * @param context what came with it
   * @param request the request
   * @param responder the way back
   */
  record Arrival(RequestContext context, Request request, Responder responder) {
    void answer(Response response) {
      responder.answer(response, true);
    }
  }

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private volatile RequestHandler script = this::keep;

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    script.handle(context, request, responder);
  }

  /** Has requests handled in another way from now on. */
  void does(RequestHandler other) {
    script = other;
  }

  /** Has requests kept from now on. */
  void keeps() {
    script = this::keep;
  }

  /** Has requests answered at once from now on. */
  void echoes() {
    script = TestNode::echo;
  }

  void keep(RequestContext context, Request request, Responder responder) {
    arrivals.add(new Arrival(context, request, responder));
  }

  /** Waits for the next request that is kept. */
  Arrival next() throws InterruptedException {
    Arrival next = arrivals.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(next).as("a request that arrives").isNotNull();
    return next;
  }

  /** Returns how many requests are kept. */
  int kept() {
    return arrivals.size();
  }

  /** Answers with what a put or a get carries: gets find their key as the value. */
  static void echo(RequestContext context, Request request, Responder responder) {
    responder.answer(echoOf(request), true);
  }

  static Response echoOf(Request request) {
    return switch (RequestType.of(request)) {
      case GET -> {
        Bytes key = ((Request.Get) request).key();
        yield new Response.Found(new Entry(key, key, new Version(1, 0)));
      }
      case PUT -> {
        Bytes value = ((Request.Put) request).value();
        yield new Response.Written(new Version(value.length(), value.hashCode()));
      }
      default -> Response.Done.INSTANCE;
    };
  }
}
