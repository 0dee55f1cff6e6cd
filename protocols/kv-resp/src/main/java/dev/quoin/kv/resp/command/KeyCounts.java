package dev.quoin.kv.resp.command;

import dev.quoin.kv.internal.call.PagedCount;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.resp.codec.UnaryResponder;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/**
 * The latest key counts of large databases, which INFO reports instead of reading them. A count
 * runs in the background, and only when INFO finds the last one outdated. Shared by the connections
 * of a listener. Thread-safe.
 */
public final class KeyCounts {
  /** A count stays valid for this multiple of its duration, which bounds the cost of polling. */
  private static final int VALIDITY_FACTOR = 100;

  /** How long the INFO that starts a count waits for it. */
  private static final Duration WAIT = Duration.ofMillis(200);

  private final Platform platform;
  private final Duration pageTimeout;
  private final Map<String, Count> counts = new ConcurrentHashMap<>();

  public KeyCounts(Platform platform, Duration pageTimeout) {
    this.platform = platform;
    this.pageTimeout = pageTimeout;
  }

  /**
   * Returns the latest count of a database, or 0 if there is none yet. The future never fails.
   *
   * @param begun the first page, which proves that the client may read the database
   */
  CompletableFuture<Long> latest(PagedCount begun, ConnectionContext connection) {
    if (begun.isComplete()) {
      counts.remove(begun.keyspace());
      return CompletableFuture.completedFuture(begun.keys());
    }
    Count next;
    synchronized (this) {
      Count last = counts.get(begun.keyspace());
      if (last != null && !last.isOutdated()) {
        return CompletableFuture.completedFuture(last.keys);
      }
      next = new Count(begun, connection, last == null ? 0 : last.keys);
      counts.put(begun.keyspace(), next);
    }
    next.submit();
    platform.scheduler().schedule(next::report, WAIT);
    return next.reported;
  }

  /** One background count, made as the user who started it. It outlives the connection. */
  private final class Count implements UnaryResponder {
    private final CompletableFuture<Long> reported = new CompletableFuture<>();
    private final long beganNanos = platform.clock().nanos();
    private final RequestHandler node;
    private final Identity identity;
    private final String client;
    private PagedCount progress;

    /** The result, or that of the previous count until this one is complete. */
    private volatile long keys;

    private volatile long validUntilNanos;
    private volatile boolean ended;

    Count(PagedCount begun, ConnectionContext connection, long previous) {
      this.progress = begun;
      this.node = connection.handler();
      this.identity = connection.login().identity();
      this.client = connection.login().client();
      this.keys = previous;
    }

    boolean isOutdated() {
      return ended && platform.clock().nanos() - validUntilNanos >= 0;
    }

    /** Requests the next page from a new task, because a node may respond on the calling thread. */
    void submit() {
      try {
        platform.scheduler().execute(this::requestPage);
      } catch (RejectedExecutionException e) {
        end(1);
      }
    }

    private void requestPage() {
      node.handle(
          RequestContext.until(platform.clock().nanos() + pageTimeout.toNanos()),
          progress.request(),
          this);
    }

    @Override
    public void answer(Response response, boolean last) {
      if (!(response instanceof Response.Page page)) {
        // The node's metrics record the failure. INFO keeps the previous count and soon tries
        // again.
        end(1);
        return;
      }
      progress = progress.plus(page);
      if (progress.isComplete()) {
        keys = progress.keys();
        end(VALIDITY_FACTOR);
      } else {
        submit();
      }
    }

    private void end(int validityFactor) {
      long now = platform.clock().nanos();
      validUntilNanos = now + validityFactor * (now - beganNanos);
      ended = true;
      report();
    }

    void report() {
      reported.complete(keys);
    }

    @Override
    public String client() {
      return client;
    }

    @Override
    public Identity identity() {
      return identity;
    }
  }
}
