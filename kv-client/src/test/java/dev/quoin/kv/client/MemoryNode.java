package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.core.session.SessionWindow;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A standalone node: the real store, on the reference engine and an in-memory file system. */
public final class MemoryNode implements RequestHandler, AutoCloseable {
  private final EmbeddedKv store;
  private final StoreService service;
  private final Map<Long, Long> acknowledgedBySession = new HashMap<>();
  private int largestBatch;

  /** Creates a node that runs in real time, and that the caller must close. */
  public MemoryNode() {
    this(Platform.system(), SessionOptions.defaults());
  }

  MemoryNode(Platform base, SessionOptions sessions) {
    Platform platform = base.withFiles(new CrashableFiles());
    store =
        EmbeddedKv.open(
            ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE),
            EmbeddedOptions.defaults().platform(platform));
    service = StoreService.open(store, sessions, SessionListener.NONE);
  }

  /**
   * Returns a node for a test in virtual time. Its own clock never advances, so it applies even
   * requests that are past their deadline, and it runs no background tasks and needs no closing.
   */
  public static MemoryNode withStoppedClock() {
    return new MemoryNode(new VirtualTime(1).platform(), SessionOptions.defaults());
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (request instanceof Request.Watch watch) {
      var _ =
          service
              .watch(context, watch)
              .<Response>thenApply(changes -> changes)
              .exceptionally(failure -> Response.Failed.of((KvException) Futures.unwrap(failure)))
              .thenAccept(response -> responder.answer(response, true));
    } else {
      responder.answer(execute(context, request), true);
    }
  }

  /** Executes any request but a watch. Returns a {@link Response.Failed} if it fails. */
  public Response execute(RequestContext context, Request request) {
    track(context, request);
    try {
      return service.execute(context, request);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  /** Records the batch size, and asserts that the client stays within the session window. */
  private synchronized void track(RequestContext context, Request request) {
    largestBatch = Math.max(largestBatch, RequestKeys.count(request));
    if (request.isWrite() && context.session() != RequestContext.NO_SESSION) {

      long acknowledged =
          acknowledgedBySession.merge(context.session(), context.acknowledged(), Math::max);
      assertThat(context.sequence())
          .as("sequence number of the request")
          .isLessThanOrEqualTo(acknowledged + SessionWindow.SIZE);
    }
  }

  /** Returns the largest number of requests that arrived in one call. */
  public synchronized int largestBatch() {
    return largestBatch;
  }

  @Override
  public void close() {
    service.close();
    store.close();
  }
}
