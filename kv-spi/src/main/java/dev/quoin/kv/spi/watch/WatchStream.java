package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.retry.WatchPoll;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;

/**
 * Turns repeated watch requests into one continuous stream, for transports that push changes to a
 * client until it disconnects. The stream holds no thread, and fetches more changes only when the
 * client is ready for them.
 */
public final class WatchStream {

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

  private final Teller teller;
  private final SerialTask pollTask = new SerialTask(this::poll);
  private WatchPoll next;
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
    this.teller = teller;
    WatchToken token = WatchToken.decode(request.token());
    // The first poll returns at once, to confirm the watch and give the client its token.
    Request.Watch first =
        new Request.Watch(
            request.keyspace(), request.range(), token.encode(), request.previous(), 0);
    this.next = new WatchPoll(platform, first, 0);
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
    next.send(node, new PollResponder());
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
      WatchToken before = WatchToken.decode(next.request().token());
      WatchToken token = before.after(changes);
      next = next.from(token.encode());
      started = true;
      teller.tell(ToldChanges.of(before, changes), token.text());
      resume();
    }

    @Override
    public void fail(KvException failure) {
      if (failure.code().isRetryable()) {
        next = next.retry();
        resume();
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
