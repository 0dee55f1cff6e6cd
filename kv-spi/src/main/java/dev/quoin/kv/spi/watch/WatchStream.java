package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.spi.internal.watch.PollingStream;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;

/**
 * Turns repeated watch requests into one continuous stream, for transports that push changes to a
 * client until it disconnects. The stream holds no thread, and fetches more changes only when the
 * client is ready for them. It fails with {@code UNAVAILABLE} once the node has been unable to
 * follow a watched shard for about ten seconds, so that the client can resume on another node.
 */
public final class WatchStream {
  private WatchStream() {}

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
    PollingStream.start(node, caller, request, platform, teller::tell);
  }
}
