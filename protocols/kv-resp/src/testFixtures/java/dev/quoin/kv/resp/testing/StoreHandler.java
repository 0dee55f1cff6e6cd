package dev.quoin.kv.resp.testing;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ManualScheduler;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * Serves requests from the real store, on the reference engine and in-memory files. It has no
 * threads or open files, and so need not be closed. Deadlines and sessions are ignored.
 * Thread-safe.
 *
 * <p>These keys inject faults, where {@code CODE} is an {@link ErrorCode}:
 *
 * <ul>
 *   <li>{@code fail:CODE} fails the request as not applied;
 *   <li>{@code doubt:CODE} fails it as in doubt;
 *   <li>{@code throw:} throws an unexpected exception;
 *   <li>{@code xfail:CODE} can be written, but fails the scan page that contains it.
 * </ul>
 */
public final class StoreHandler implements RequestHandler {
  private static final int MAX_RECORDED_REQUESTS = 10_000;

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final Executor executor;
  private final Platform platform;
  private final StoreService store;

  /** Creates a handler that responds on the calling thread. */
  public StoreHandler() {
    this(Runnable::run);
  }

  /** Creates a handler whose requests run on {@code executor}. */
  public StoreHandler(Executor executor) {
    this(executor, Platform.system().withScheduler(new ManualScheduler()));
  }

  /** Creates a handler whose store uses the clock and scheduler of {@code base}. */
  public StoreHandler(Executor executor, Platform base) {
    this.executor = executor;
    platform = base.withFiles(new CrashableFiles());
    EmbeddedKv kv =
        EmbeddedKv.open(
            ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE),
            EmbeddedOptions.defaults().platform(platform));
    store = StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE);
  }

  /** Returns the requests received so far. */
  public List<Request> requests() {
    return requests;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (requests.size() < MAX_RECORDED_REQUESTS) {
      requests.add(request);
    }
    executor.execute(() -> {
      try {
        responder.answer(execute(request), true);
      } catch (KvException e) {
        responder.fail(e);
      }
    });
  }

  /** Executes a request on the calling thread. A scan returns only its first page. */
  public Response execute(Request request) {
    injectFault(request);
    Response response =
        switch (request.type()) {
          case MANY ->
              new Response.Many(
                  ((Request.Many) request).requests().stream().map(this::executePart).toList());
          case WATCH, GET_OVERVIEW, EXPORT ->
              throw KvException.notApplied(ErrorCode.UNSUPPORTED, "not supported by this node");
          default -> store.execute(context(), request);
        };
    if (response instanceof Response.Page page) {
      page.entries().stream()
          .map(entry -> entry.key().toUtf8())
          .filter(key -> key.startsWith("xfail:"))
          .forEach(key -> injectFault(Bytes.utf8(key.substring(1))));
    }
    return response;
  }

  /** Long-polls for changes. The future completes on the platform's scheduler. */
  public CompletableFuture<Response.Changes> watch(Request.Watch request) {
    return store.watch(context(), request);
  }

  private RequestContext context() {
    return RequestContext.until(platform.clock().nanos() + Duration.ofMinutes(1).toNanos());
  }

  private Response executePart(Request part) {
    try {
      return execute(part);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private static void injectFault(Request request) {
    if (request instanceof Request.Get get) {
      injectFault(get.key());
    } else if (request instanceof Request.Put put) {
      injectFault(put.key());
    } else if (request instanceof Request.Update update) {
      injectFault(update.key());
    } else if (request instanceof Request.Delete delete) {
      injectFault(delete.key());
    } else if (request instanceof Request.GetAll all) {
      all.keys().forEach(StoreHandler::injectFault);
    } else if (request instanceof Request.Batch batch) {
      batch.batch().writes().stream().map(Batch.Write::key).forEach(StoreHandler::injectFault);
    } else if (request instanceof Request.Transact transact) {
      transact.then().forEach(StoreHandler::injectFault);
    }
  }

  private static void injectFault(Bytes key) {
    String text = key.toUtf8();
    if (text.startsWith("throw:")) {
      throw new IllegalStateException("injected bug");
    } else if (text.startsWith("fail:") || text.startsWith("doubt:")) {
      throw new KvException(
          ErrorCode.valueOf(text.substring(text.indexOf(':') + 1)),
          text.startsWith("fail:") ? Outcome.NOT_APPLIED : Outcome.IN_DOUBT,
          "injected failure");
    }
  }
}
