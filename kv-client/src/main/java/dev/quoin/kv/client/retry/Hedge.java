package dev.quoin.kv.client.retry;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.call.Verbs;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.client.routing.Router;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hedges slow reads by sending a second request to another node or on another connection, as in
 * Dean and Barroso, "The Tail at Scale" (2013). The first response wins and the other request is
 * cancelled. The read fails only when every request sent has failed.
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
    if (!HEDGED.contains(RequestType.of(request))) {
      return router.call(context, request, reply);
    }
    Hedged call = new Hedged(context, request, reply);
    call.start();
    return call;
  }

  /** A read and the one or two requests sent for it. */
  private final class Hedged implements Pending {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final @Nullable Node first;
    private final Attempt[] calls = {new Attempt(0), new Attempt(1)};
    private Scheduler.@Nullable Cancellable timer;
    private int started = 1;
    private int failures;
    private boolean ended;
    private boolean cancelled;

    Hedged(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
      this.first = router.choose(request, null);
    }

    void start() {
      Scheduler.Cancellable scheduled = scheduler.schedule(this::sendHedge, delay);
      synchronized (this) {
        timer = scheduled;
      }
      calls[0].send(first);
    }

    private void sendHedge() {
      synchronized (this) {
        if (ended || cancelled || failures > 0) {
          return;
        }
        started = 2;
      }
      listener.hedged(Verbs.of(request));
      calls[1].send(router.choose(request, first));
    }

    void answered(int index, Response response) {
      if (end()) {
        if (index == 1) {
          listener.hedgeWon(Verbs.of(request));
        }
        calls[1 - index].cancel();
        reply.answered(response);
      }
    }

    void failed(KvException failure) {
      boolean last;
      synchronized (this) {
        last = ++failures == started;
      }
      if (last && end()) {
        reply.failed(failure);
      }
    }

    private boolean end() {
      Scheduler.Cancellable scheduled;
      synchronized (this) {
        if (ended) {
          return false;
        }
        ended = true;
        scheduled = timer;
      }
      if (scheduled != null) {
        scheduled.cancel();
      }
      return true;
    }

    @Override
    public void cancel() {
      synchronized (this) {
        cancelled = true;
      }
      calls[0].cancel();
      calls[1].cancel();
    }

    /** The original request (index 0) or the hedge (index 1). */
    private final class Attempt extends StagedCall implements Reply {
      private final int index;

      Attempt(int index) {
        this.index = index;
      }

      void send(@Nullable Node node) {
        attach(nextStage(), router.callAt(node, context, request, this));
      }

      @Override
      public void answered(Response response) {
        Hedged.this.answered(index, response);
      }

      @Override
      public void failed(KvException failure) {
        Hedged.this.failed(failure);
      }
    }
  }
}
