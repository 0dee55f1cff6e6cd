package dev.quoin.kv.client;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Sends writes and local reads of eventual pools to whichever replica answers, and passes all other
 * calls on.
 *
 * <p>A fast write is stamped before its first attempt. Its retries, and copies that the network
 * delivers late, are then the same write and cannot override a later one. It needs no session.
 */
final class EventualCalls implements Interceptor {
  private final Interceptor strict;
  private final Retry retry;
  private final Router router;
  private final ShardMaps maps;
  private final WriteClock stamps;
  private final Scheduler scheduler;

  EventualCalls(Interceptor strict, Retry retry, Router router, Scheduler scheduler) {
    this.strict = strict;
    this.retry = retry;
    this.router = router;
    this.maps = router.maps();
    this.stamps = maps.stamps();
    this.scheduler = scheduler;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    RequestType type = RequestType.of(request);
    String keyspace = request.keyspace();
    if (keyspace == null || type == RequestType.TRANSACT || maps.isAlone()) {
      return strict.call(context, request, reply);
    }
    if (request.isWrite() && !maps.isCurrentFor(keyspace)) {
      return new Write(context, request, reply).afterRefresh();
    } else if (request.isWrite() && (maps.isEventual(keyspace) || maps.lacks(keyspace))) {
      return new Write(context, request, reply).send();
    } else if (type != RequestType.GET || !maps.isEventual(keyspace)) {
      return strict.call(context, request, reply);
    }
    Reply observing = new OnAnswer(reply, response -> observeAndAnswer(response, reply));
    return request.consistency() == Consistency.QUORUM
        ? strict.call(context, request, observing)
        : retry.call(this::race, context, request, observing);
  }

  /** Makes this client's later writes beat the value that it has read. */
  private void observeAndAnswer(Response response, Reply reply) {
    if (response instanceof Response.Found found && found.entry() != null) {
      stamps.observe(found.entry().version().index());
    }
    reply.answered(response);
  }

  /** Passes failures on to {@code reply}, and the answer to {@code then}. */
  private record OnAnswer(Reply reply, Consumer<Response> then) implements Reply {
    @Override
    public void met(KvException failure) {
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      then.accept(response);
    }

    @Override
    public void failed(KvException failure) {
      reply.failed(failure);
    }
  }

  private Pending race(RequestContext context, Request request, Reply reply) {
    return Race.start(router.replicasFirst(request), scheduler, context, request, reply);
  }

  /** The replica stamps these itself, so a second copy could undo what came in between. */
  private static boolean isSentOnce(Request request) {
    return Retry.isStrong(request) || RequestType.of(request) == RequestType.DELETE_RANGE;
  }

  /** Returns whether the map, or the time in it, is out of date. */
  private static boolean isStampRejected(KvException failure) {
    return failure.code() == ErrorCode.SESSION_EXPIRED && failure.outcome() == Outcome.NOT_APPLIED;
  }

  private final class Write extends Relay implements Reply {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    /** How many copies with the current stamp have left. */
    private final AtomicInteger copies = new AtomicInteger();

    private volatile long stamp;
    private volatile boolean isRestamped;
    private volatile boolean isRenewed;

    Write(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    /** Only the map says whether a keyspace is eventual, and what time it is. */
    Pending afterRefresh() {
      Reply then = new OnAnswer(reply, done -> send());
      follow(begin(), retry.call(maps::await, context, request, then));
      return this;
    }

    Pending send() {
      int turn = begin();
      String keyspace = String.valueOf(request.keyspace());
      if (maps.lacks(keyspace)) {
        // The node may know it as eventual, and must then not accept a copy that has no identity.
        RequestContext expired = context.withStamp(WriteClock.EXPIRED);
        follow(turn, strict.call(expired, request, new Unrouted()));
      } else if (!maps.isEventual(keyspace)) {
        follow(turn, strict.call(context, request, reply));
      } else if (isSentOnce(request)) {
        follow(turn, retry.call(this::sendOnce, context, request, this));
      } else {
        stamp = stamps.next();
        copies.set(0);
        follow(turn, retry.call(EventualCalls.this::race, context.withStamp(stamp), request, this));
      }
      return this;
    }

    /** The reply to a write whose keyspace the map lacks. */
    private final class Unrouted implements Reply {
      @Override
      public void met(KvException failure) {
        reply.met(failure);
      }

      @Override
      public void answered(Response response) {
        reply.answered(response);
      }

      @Override
      public void failed(KvException failure) {
        if (isStampRejected(failure)) {
          afterRefresh();
        } else {
          reply.failed(failure);
        }
      }
    }

    /** Here the stamp only lets the node reject a copy that arrives after the timeout. */
    private Pending sendOnce(RequestContext attempt, Request same, Reply its) {
      return router.call(attempt.withStamp(stamps.next()), same, its);
    }

    @Override
    public void sent() {
      copies.incrementAndGet();
    }

    @Override
    public void met(KvException failure) {
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.ConditionFailed beaten && beaten.found() != null) {
        stamps.observe(beaten.found().index());
        overwritten();
        return;
      }
      if (response instanceof Response.Written written) {
        stamps.observe(written.version().index());
      }
      reply.answered(response);
    }

    /**
     * The stamp may be behind a write that finished before this one began. If there is no other
     * copy, the write is stamped again above it. A write that beats the second stamp is concurrent.
     */
    private void overwritten() {
      if (!isRestamped && copies.get() == 1) {
        isRestamped = true;
        send();
      } else {
        reply.answered(
            RequestType.of(request) == RequestType.DELETE
                ? new Response.Counted(0)
                : new Response.Written(new Version(stamp, 0)));
      }
    }

    @Override
    public void failed(KvException failure) {
      if (isStampRejected(failure) && !isRenewed) {
        isRenewed = true;
        stamps.reset();
        afterRefresh();
      } else if (isRestamped && RequestType.of(request) == RequestType.BATCH) {
        // The keys that no later write had beaten are stored already.
        reply.failed(
            KvException.inDoubt(failure.code(), String.valueOf(failure.getMessage()), failure));
      } else {
        reply.failed(failure);
      }
    }
  }
}
