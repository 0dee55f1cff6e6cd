package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A request handler that the test scripts. By default it queues requests for the test. */
final class TestNode implements RequestHandler {
  /**
   * A request that has reached the server.
   *
   * @param context the context of the request
   * @param request the request
   * @param responder sends the response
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

  /** Passes later requests to {@code other}. */
  void handleWith(RequestHandler other) {
    script = other;
  }

  /** Queues later requests for {@link #next}. */
  void queueRequests() {
    script = this::keep;
  }

  /** Responds to later requests immediately with {@link #echo}. */
  void echoes() {
    script = TestNode::echo;
  }

  void keep(RequestContext context, Request request, Responder responder) {
    arrivals.add(new Arrival(context, request, responder));
  }

  /** Waits for the next queued request. */
  Arrival next() throws InterruptedException {
    Arrival next = arrivals.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(next).as("next request received by the server").isNotNull();
    return next;
  }

  /** Returns the number of queued requests. */
  int queuedRequests() {
    return arrivals.size();
  }

  /** Sends a response derived from the request; for example, a get returns its key as the value. */
  static void echo(RequestContext context, Request request, Responder responder) {
    responder.answer(echoOf(request), true);
  }

  static Response echoOf(Request request) {
    return switch (request) {
      case Request.Get(_, Bytes key, _) ->
          new Response.Found(new Entry(key, key, new Version(1, 0)));
      case Request.Put(_, _, Bytes value, _) ->
          new Response.Written(new Version(value.length(), value.hashCode()));
      default -> Response.Done.INSTANCE;
    };
  }
}
