package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;

/**
 * Turns repeated watch requests into one continuous stream, for transports that push changes to a
 * client until it disconnects. The stream holds no thread, and fetches more changes only when the
 * client is ready for them.
 */
public final class WatchStream {
  /** The longest time without a message to the client; idle streams get an empty batch. */
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Receives batches of changes and sends them to the client. */
  @FunctionalInterface
  public interface Teller {
    /**
     * Sends one batch to the client. Called by one thread at a time.
     *
     * @param changes the changes in order; empty for a heartbeat
     * @param token the token that resumes after these changes
     */
    void tell(List<Change> changes, String token);
  }

  private final RequestHandler node;
  private final Responder caller;
  private final Request.Watch request;
  private final Platform platform;
  private final Teller teller;
  private final SerialTask pollTask = new SerialTask(this::poll);
  private WatchToken token;
  private boolean started;
  private volatile boolean polling;
  private volatile boolean ended;

  private WatchStream(
      RequestHandler node,
      Responder caller,
      Request.Watch request,
      Platform platform,
      Teller teller) {
    this.node = node;
    this.caller = caller;
    this.request = request;
    this.platform = platform;
    this.teller = teller;
    this.token = WatchToken.decode(request.token());
  }

  /**
   * Starts a stream and returns without waiting for changes.
   *
   * @param node executes the watch requests
   * @param caller provides flow control and receives a failure that ends the stream
   * @param request the range and starting token; its wait time is ignored
   * @param teller receives the changes
   */
  public static void start(
      RequestHandler node,
      Responder caller,
      Request.Watch request,
      Platform platform,
      Teller teller) {
    WatchStream stream = new WatchStream(node, caller, request, platform, teller);
    caller.onReady(stream.pollTask::run);
    stream.pollTask.run();
  }

  private void poll() {
    if (ended || polling || caller.isCancelled() || (started && !caller.isReady())) {
      return;
    }
    polling = true;
    // The first poll returns at once, to confirm the watch and give the client its token.
    int wait = started ? (int) HEARTBEAT_INTERVAL.toMillis() : 0;
    Request.Watch next =
        new Request.Watch(
            request.keyspace(), request.range(), token.encode(), request.previous(), wait);
    long deadline = platform.clock().nanos() + POLL_TIMEOUT.toNanos();
    node.handleAll(List.of(new Arrival(RequestContext.until(deadline), next, new PollResponder())));
  }

  private void resume() {
    polling = false;
    pollTask.run();
  }

  /** Receives the response to one poll. */
  private final class PollResponder implements Responder {
    @Override
    public void answer(Response response, boolean last) {
      Response.Changes changes = (Response.Changes) response;
      WatchToken before = token;
      token = before.after(changes);
      started = true;
      teller.tell(ToldChanges.of(before, changes), token.text());
      resume();
    }

    @Override
    public void fail(KvException failure) {
      if (failure.code().isRetryable()) {
        var unused = platform.scheduler().schedule(WatchStream.this::resume, RETRY_DELAY);
      } else {
        ended = true;
        caller.fail(failure);
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void onReady(Runnable task) {}

    @Override
    public boolean isCancelled() {
      return caller.isCancelled();
    }

    @Override
    public String client() {
      return caller.client();
    }

    @Override
    public String wire() {
      return caller.wire();
    }

    @Override
    public Identity identity() {
      return caller.identity();
    }
  }
}
