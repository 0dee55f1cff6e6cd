package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the node of a stream still reaches a majority of every watched shard. Successful
 * polls do not show that: they omit the shards that fail, and a replica in a minority may answer
 * them. A {@link Request.Revalidate} without a token reads no data, and succeeds only if all shards
 * are current. Thread-safe.
 */
final class ShardProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Clock clock;
  private final Request request;

  // All guarded by this.
  private long dueNanos;
  private boolean isInFlight;
  private boolean isFailing;
  private long failingSinceNanos;

  private volatile @Nullable KvException stall;

  ShardProbe(Clock clock, Request.Watch watch) {
    this.clock = clock;
    this.request = new Request.Revalidate(watch.keyspace(), List.of(watch.range()), Bytes.EMPTY);
    this.dueNanos = clock.nanos() + INTERVAL.toNanos();
  }

  /** Returns why a shard has been unreachable for {@link WatchPoll#MAX_STALL}, or null. */
  @Nullable KvException stall() {
    return stall;
  }

  /** Sends a probe in the name of the stream's client, without waiting for its result. */
  void sendIfDue(RequestHandler node, Responder caller) {
    long now = clock.nanos();
    synchronized (this) {
      if (isInFlight || now - dueNanos < 0) {
        return;
      }
      isInFlight = true;
    }
    RequestContext context = RequestContext.until(now + TIMEOUT.toNanos());
    node.handleAll(List.of(new Arrival(context, request, new Result(caller, now))));
  }

  private synchronized void ended(long sentNanos, @Nullable KvException outage) {
    long now = clock.nanos();
    // A slow client postpones probes, and failures that are far apart are separate outages.
    if (!isFailing || sentNanos - dueNanos > INTERVAL.toNanos()) {
      failingSinceNanos = sentNanos;
    } else if (outage != null && now - failingSinceNanos >= WatchPoll.MAX_STALL.toNanos()) {
      stall = outage;
    }
    isFailing = outage != null;
    isInFlight = false;
    dueNanos = now + (isFailing ? RETRY_INTERVAL : INTERVAL).toNanos();
  }

  private final class Result implements Responder {
    private final String client;
    private final String wire;
    private final Identity identity;
    private final long sentNanos;

    Result(Responder caller, long sentNanos) {
      this.client = caller.client();
      this.wire = caller.wire();
      this.identity = caller.identity();
      this.sentNanos = sentNanos;
    }

    @Override
    public void answer(Response response, boolean last) {
      ended(sentNanos, null);
    }

    /** Other failures say nothing about the shards, for example UNSUPPORTED before an upgrade. */
    @Override
    public void fail(KvException failure) {
      boolean isOutage =
          failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.DEADLINE_EXCEEDED;
      ended(sentNanos, isOutage ? failure : null);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void onReady(Runnable task) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public String client() {
      return client;
    }

    @Override
    public String wire() {
      return wire;
    }

    @Override
    public Identity identity() {
      return identity;
    }
  }
}
