package dev.quoin.kv.client.retry;

import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.Verbs;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.client.routing.Race;
import dev.quoin.kv.client.routing.Router;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Hedges slow reads by sending a second request to another node or on another connection, as in
 * Dean and Barroso, "The Tail at Scale" (2013). The first response wins and the other request is
 * cancelled.
 */
public final class Hedge implements Interceptor {
  private static final Set<RequestType> HEDGED =
      EnumSet.of(RequestType.GET, RequestType.GET_ALL, RequestType.SCAN);

  private final Router router;
  private final Duration delay;
  private final Scheduler scheduler;
  private final ClientListener listener;

  public Hedge(Router router, Duration delay, Scheduler scheduler, ClientListener listener) {
    this.router = router;
    this.delay = delay;
    this.scheduler = scheduler;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (!HEDGED.contains(request.type())) {
      return router.call(context, request, reply);
    }
    Node first = router.choose(request, null);
    return new Race(2, delay, scheduler, reply) {
      @Override
      protected Pending send(int index, boolean isPreviousSlow, Reply attempt) {
        if (index == 0) {
          return router.callAt(first, context, request, attempt);
        }
        reply.calls(request).forEach(call -> listener.hedged(Verbs.of(call)));
        return router.callAt(router.choose(request, first), context, request, attempt);
      }

      @Override
      protected void won(int index) {
        if (index > 0) {
          reply.calls(request).forEach(call -> listener.hedgeWon(Verbs.of(call)));
        }
      }
    }.start();
  }
}
