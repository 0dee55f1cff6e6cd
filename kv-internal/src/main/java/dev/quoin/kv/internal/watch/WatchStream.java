package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Turns repeated watch requests into one continuous stream, for transports that push changes to a
 * client until it disconnects. The stream holds no thread, and fetches more changes only when the
 * client is ready for them. It fails with {@code UNAVAILABLE} once the node has been unable to
 * follow a watched shard for about ten seconds, so that the client can resume on another node.
 */
public final class WatchStream {
  private final RequestHandler node;
  private final Responder caller;
  private final BiConsumer<List<Change>, String> sink;
  private final SerialTask pollTask = new SerialTask(this::poll);
  private final WatchPoll next;
  private boolean started;
  private volatile boolean polling;
  private volatile boolean ended;

  private WatchStream(
      RequestHandler node,
      Responder caller,
      Request.Watch request,
      Platform platform,
      BiConsumer<List<Change>, String> sink) {
    this.node = node;
    this.caller = caller;
    this.sink = sink;
    WatchToken token = WatchToken.decode(request.token());
    // The first poll returns at once, to confirm the watch and give the client its token.
    Request.Watch first =
        new Request.Watch(
            request.keyspace(), request.range(), token.encode(), request.previous(), 0);
    this.next = new WatchPoll(platform, first);
  }

  /**
   * Starts a stream and returns without waiting for changes.
   *
   * @param node executes the watch requests
   * @param caller provides flow control and receives a failure that ends the stream
   * @param request the range and starting token; its wait time is ignored
   * @param sink receives each batch of changes, which is empty for a heartbeat, and the token that
   *     resumes after it. One thread at a time calls it.
   */
  public static void start(
      RequestHandler node,
      Responder caller,
      Request.Watch request,
      Platform platform,
      BiConsumer<List<Change>, String> sink) {
    WatchStream stream = new WatchStream(node, caller, request, platform, sink);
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
      next.advance(token.encode());
      started = true;
      sink.accept(before.changesIn(changes), token.text());
      resume();
    }

    @Override
    public void fail(KvException failure) {
      KvException end = next.fail(failure);
      if (end == null) {
        resume();
      } else {
        ended = true;
        caller.fail(end);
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
