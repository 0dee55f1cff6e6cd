package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The next poll of a watch that a node streams to a client. For all protocols, it decides when a
 * stream that makes no progress ends, so that its client tries another node. A stream has one poll
 * in flight at a time.
 */
public final class WatchPoll {
  /** How long a stream rides out failures, such as those of an election. */
  static final Duration MAX_STALL = Duration.ofSeconds(10);

  /** How long a poll waits for changes before the client is sent a heartbeat. */
  private static final int WAIT_MILLIS = 5_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Platform platform;
  private final ShardProbe probe;
  private volatile Request.Watch request;

  /** The number of consecutive polls that have failed. */
  private volatile int failures;

  private volatile long firstFailureNanos;

  /** Creates the first poll of a stream. */
  public WatchPoll(Platform platform, Request.Watch request) {
    this.platform = platform;
    this.request = request;
    this.probe = new ShardProbe(platform.clock(), request);
  }

  /** Returns how long any watch waits after one or more consecutive failures. */
  public static Duration pause(Platform platform, int failures) {
    return new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1), platform.random())
        .pause(failures);
  }

  public Request.Watch request() {
    return request;
  }

  /** Records a response. The next poll continues from an encoded token. */
  public void advance(Bytes token) {
    Request.Watch last = request;
    request = new Request.Watch(last.keyspace(), last.range(), token, last.previous(), WAIT_MILLIS);
    failures = 0;
  }

  /** Records a failure. Returns the failure that ends the stream, or null to poll again. */
  public @Nullable KvException fail(KvException failure) {
    if (!failure.code().isRetryable()) {
      return failure;
    }
    long now = platform.clock().nanos();
    int earlier = failures;
    failures = earlier + 1;
    if (earlier == 0) {
      firstFailureNanos = now;
    }
    if (probe.stall() == null && now - firstFailureNanos < MAX_STALL.toNanos()) {
      return null;
    }
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "this node has been unable to follow keyspace %s for %s s (%s); resume the watch on another node"
            .formatted(request.keyspace(), MAX_STALL.toSeconds(), failure.getMessage()),
        failure);
  }

  /** Sends the request, after a pause if it is a retry. Does not block. */
  public void send(RequestHandler node, Responder responder) {
    if (failures > 0) {
      var _ =
          platform.scheduler().schedule(() -> sendNow(node, responder), pause(platform, failures));
    } else {
      sendNow(node, responder);
    }
  }

  private void sendNow(RequestHandler node, Responder responder) {
    if (responder.isCancelled()) {
      return;
    }
    KvException stall = probe.stall();
    if (stall != null) {
      responder.fail(stall);
      return;
    }
    probe.sendIfDue(node, responder);
    long deadline = platform.clock().nanos() + TIMEOUT.toNanos();
    node.handleAll(List.of(new Arrival(RequestContext.until(deadline), request, responder)));
  }
}
