package dev.quoin.kv.spi.internal.retry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;

/**
 * One poll of a watch that a node streams to a client.
 *
 * @param platform supplies the clock and the scheduler
 * @param request the request to send
 * @param failures the number of consecutive polls that have failed
 */
public record WatchPoll(Platform platform, Request.Watch request, int failures) {
  /** How long a poll waits for changes before the client is sent a heartbeat. */
  private static final int WAIT_MILLIS = 5_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Returns how long any watch waits after one or more consecutive failures. */
  public static Duration pause(Platform platform, int failures) {
    return new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1), platform.random())
        .pause(failures);
  }

  /** Returns the poll that continues from an encoded token. */
  public WatchPoll from(Bytes token) {
    return new WatchPoll(
        platform,
        new Request.Watch(
            request.keyspace(), request.range(), token, request.previous(), WAIT_MILLIS),
        0);
  }

  /** Returns the poll that repeats this one after a transient failure. */
  public WatchPoll retry() {
    return new WatchPoll(platform, request, failures + 1);
  }

  /** Sends the request, after a pause if it is a retry. Does not block. */
  public void send(RequestHandler node, Responder responder) {
    if (failures > 0) {
      var unused =
          platform.scheduler().schedule(() -> sendNow(node, responder), pause(platform, failures));
    } else {
      sendNow(node, responder);
    }
  }

  private void sendNow(RequestHandler node, Responder responder) {
    if (!responder.isCancelled()) {
      long deadline = platform.clock().nanos() + TIMEOUT.toNanos();
      node.handleAll(List.of(new Arrival(RequestContext.until(deadline), request, responder)));
    }
  }
}
