package dev.quoin.kv.client;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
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
 * Asks a second time, another node or on another connection, for reads that are not answered in
 * time, as in Dean and Barroso, "The Tail at Scale" (2013). The first answer wins and the other
 * call is given up; a failure is told only when no answer can come any more.
 */
final class Hedge implements Interceptor {
  private static final Set<RequestType> HEDGED =
      EnumSet.of(RequestType.GET, RequestType.GET_ALL, RequestType.SCAN);

  private final Router router;
  private final Duration delay;
  private final Scheduler scheduler;
  private final ClientListener listener;

  Hedge(Router router, Duration delay, Scheduler scheduler, ClientListener listener) {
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
    call.begin();
    return call;
  }

  /** A read with the one or two calls that were made for it. */
  private final class Hedged implements Pending {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final @Nullable Node first;
    private final Asked[] calls = new Asked[2];
    private Scheduler.@Nullable Cancellable timer;
    private int begun = 1;
    private int failures;
    private boolean ended;
    private boolean cancelled;

    Hedged(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
      this.first = router.choose(request, null);
      this.calls[0] = new Asked(router, this, 0);
      this.calls[1] = new Asked(router, this, 1);
    }

    void begin() {
      Scheduler.Cancellable due = scheduler.schedule(this::askAgain, delay);
      synchronized (this) {
        timer = due;
      }
      calls[0].ask(first, context, request);
    }

    private void askAgain() {
      synchronized (this) {
        if (ended || cancelled || failures > 0) {
          return;
        }
        begun = 2;
      }
      listener.hedged(Verb.of(request));
      calls[1].ask(router.choose(request, first), context, request);
    }

    void answered(int which, Response response) {
      if (end()) {
        if (which == 1) {
          listener.hedgeWon(Verb.of(request));
        }
        calls[1 - which].cancel();
        reply.answered(response);
      }
    }

    void failed(KvException failure) {
      boolean last;
      synchronized (this) {
        last = ++failures == begun;
      }
      if (last && end()) {
        reply.failed(failure);
      }
    }

    private boolean end() {
      Scheduler.Cancellable due;
      synchronized (this) {
        if (ended) {
          return false;
        }
        ended = true;
        due = timer;
      }
      if (due != null) {
        due.cancel();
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
  }

  /** One of the two calls. */
  private static final class Asked extends Relay implements Reply {
    private final Router router;
    private final Hedged call;
    private final int which;

    Asked(Router router, Hedged call, int which) {
      this.router = router;
      this.call = call;
      this.which = which;
    }

    void ask(@Nullable Node node, RequestContext context, Request request) {
      follow(begin(), router.callAt(node, context, request, this));
    }

    @Override
    public void answered(Response response) {
      call.answered(which, response);
    }

    @Override
    public void failed(KvException failure) {
      call.failed(failure);
    }
  }
}
