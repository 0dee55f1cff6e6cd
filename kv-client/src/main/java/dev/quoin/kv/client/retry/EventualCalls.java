package dev.quoin.kv.client.retry;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.routing.Race;
import dev.quoin.kv.client.routing.Router;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.client.session.WriteClock;
import dev.quoin.kv.internal.call.DistinctKeys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Sends writes and local reads in eventual pools to any replica that responds, and passes all other
 * calls to the next interceptor.
 *
 * <p>A fast write is stamped with a hybrid time before its first attempt. Retries and delayed
 * duplicates carry the same stamp, so they cannot overwrite a later write, and no session is
 * needed.
 */
public final class EventualCalls implements Interceptor {
  /** The limit for a write as encoded. A node's own limits may be lower. */
  private static final long MAX_WRITE_BYTES = 32 << 20;

  /** The least that the encoding adds to each key and value: a header and three lengths. */
  private static final int ENTRY_BYTES = 26 + 3;

  private final Interceptor strict;
  private final Retry retry;
  private final Router router;
  private final ShardMaps maps;
  private final WriteClock stamps;
  private final Platform platform;

  public EventualCalls(Interceptor strict, Retry retry, Router router, Platform platform) {
    this.strict = strict;
    this.retry = retry;
    this.router = router;
    this.maps = router.maps();
    this.stamps = maps.stamps();
    this.platform = platform;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    RequestType type = request.type();
    String keyspace = request.keyspace();
    if (keyspace == null || type == RequestType.TRANSACT || maps.isStandalone()) {
      return strict.call(context, request, reply);
    }
    if (request.isWrite() && !maps.isCurrentFor(keyspace)) {
      return new Write(context, request, reply).afterRefresh();
    } else if (request.isWrite() && (maps.isEventual(keyspace) || maps.lacks(keyspace))) {
      return new Write(context, request, reply).send();
    } else if (type != RequestType.GET || !maps.isEventual(keyspace)) {
      return strict.call(context, request, reply);
    }
    Reply observing = reply.onResponse(response -> observeAndAnswer(response, reply));
    // A sequential read suggests that the keyspace has left its pool, as a routed call finds out.
    return request.consistency() == Consistency.QUORUM
            || request.consistency() == Consistency.SEQUENTIAL
        ? strict.call(context, request, observing)
        : retry.call(this::race, context, request, observing);
  }

  /** Advances the write clock past the version read, so that later writes supersede it. */
  private void observeAndAnswer(Response response, Reply reply) {
    if (response instanceof Response.Found found && found.entry() != null) {
      stamps.observe(found.entry().version().index());
    }
    reply.answered(response);
  }

  private Pending race(RequestContext context, Request request, Reply reply) {
    return Race.over(router.replicasFirst(request), platform, context, request, reply);
  }

  /**
   * Returns whether a write must not be duplicated. The replica stamps strong writes and range
   * deletions itself, so a duplicate could undo a write made in between.
   */
  private static boolean isSentOnce(Request request) {
    return Retry.isStrong(request) || request.type() == RequestType.DELETE_RANGE;
  }

  /**
   * Returns whether every node would reject a batch for its size. Merely decoding a million writes
   * can keep a node from answering pings, which would leave the outcome in doubt.
   */
  private static boolean isTooLarge(Request request) {
    if (!(request instanceof Request.Batch batch)) {
      return false;
    }
    List<Batch.Write> writes = batch.batch().writes();
    return encodedBytes(writes, key -> true) > MAX_WRITE_BYTES
        && encodedBytes(writes, new DistinctKeys(writes.size())::add) > MAX_WRITE_BYTES;
  }

  /** Goes backwards, because a node keeps only the last write of each key. */
  private static long encodedBytes(List<Batch.Write> writes, Predicate<Bytes> counts) {
    long bytes = 0;
    for (int i = writes.size() - 1; i >= 0; i--) {
      Batch.Write write = writes.get(i);
      if (counts.test(write.key())) {
        int valueBytes = write instanceof Batch.Put put ? put.value().length() : 0;
        // A delete is stored as an expired entry.
        boolean expires = !(write instanceof Batch.Put put && put.expiry().equals(Expiry.NEVER));
        bytes +=
            (long) ENTRY_BYTES + write.key().length() + valueBytes + (expires ? Long.BYTES : 0);
      }
    }
    return bytes;
  }

  /** Returns whether the node rejected the stamp because the map or write clock is stale. */
  private static boolean isStampRejected(KvException failure) {
    return failure.code() == ErrorCode.SESSION_EXPIRED && failure.outcome() == Outcome.NOT_APPLIED;
  }

  private final class Write extends StagedCall implements Reply {
    private final RequestContext context;
    private final Request request;
    private volatile Reply reply;

    /** The number of attempts sent with the current stamp. */
    private final AtomicInteger copies = new AtomicInteger();

    private volatile long stamp;
    private volatile boolean isRestamped;
    private volatile boolean isClockReset;

    Write(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    /** Fetches the shard map, for the eventual keyspaces and the clock, then sends the write. */
    Pending afterRefresh() {
      attach(
          nextStage(), retry.call(maps::await, context, request, reply.onResponse(done -> send())));
      return this;
    }

    Pending send() {
      int stage = nextStage();
      String keyspace = String.valueOf(request.keyspace());
      if (maps.lacks(keyspace)) {
        // The keyspace may be eventual on the node. An expired stamp makes the node reject the
        // write in that case, because it could not detect a duplicate.
        RequestContext expired = context.withStamp(WriteClock.EXPIRED);
        attach(stage, strict.call(expired, request, new Unrouted()));
      } else if (!maps.isEventual(keyspace)) {
        attach(stage, strict.call(context, request, reply));
      } else if (isTooLarge(request)) {
        reply.failed(
            KvException.notApplied(
                ErrorCode.TOO_LARGE,
                "keyspace %s: with its headers, the batch exceeds the %s bytes of a write to an eventual pool; send fewer keys at a time"
                    .formatted(keyspace, MAX_WRITE_BYTES)));
      } else if (isSentOnce(request)) {
        attach(stage, retry.call(this::sendOnce, context, request, this));
      } else {
        stamp = stamps.next();
        copies.set(0);
        attach(
            stage, retry.call(EventualCalls.this::race, context.withStamp(stamp), request, this));
      }
      return this;
    }

    /** The reply to a write whose keyspace is missing from the shard map. */
    private final class Unrouted extends ForwardingReply {
      Unrouted() {
        super(reply);
      }

      @Override
      public void failed(KvException failure) {
        if (isStampRejected(failure)) {
          afterRefresh();
        } else {
          super.failed(failure);
        }
      }
    }

    /**
     * Sends a write that the replica stamps itself. The client's stamp only lets the node reject a
     * request that arrives after the timeout.
     */
    private Pending sendOnce(RequestContext attempt, Request attemptRequest, Reply attemptReply) {
      return router.call(attempt.withStamp(stamps.next()), attemptRequest, attemptReply);
    }

    @Override
    public void sent() {
      copies.incrementAndGet();
    }

    @Override
    public void attemptFailed(KvException failure) {
      reply.attemptFailed(failure);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.ConditionFailed superseded && superseded.found() != null) {
        stamps.observe(superseded.found().index());
        overwritten();
        return;
      }
      if (response instanceof Response.Written written) {
        stamps.observe(written.version().index());
      }
      reply.answered(response);
    }

    /**
     * Handles a write that lost to a higher stamp. The winner may have completed before this write
     * began, so the write is resent once with a higher stamp, provided that no duplicate exists. A
     * write that also beats the second stamp is concurrent with this one.
     */
    private void overwritten() {
      if (!isRestamped && copies.get() == 1) {
        isRestamped = true;
        // A batch has already stored the keys that had no newer write.
        reply = request.type() == RequestType.BATCH ? reply.after(Outcome.IN_DOUBT) : reply;
        send();
      } else {
        reply.answered(
            request.type() == RequestType.DELETE
                ? new Response.Counted(0)
                : new Response.Written(new Version(stamp, 0)));
      }
    }

    @Override
    public void failed(KvException failure) {
      if (isStampRejected(failure) && !isClockReset) {
        isClockReset = true;
        stamps.reset();
        afterRefresh();
      } else {
        reply.failed(failure);
      }
    }
  }
}
