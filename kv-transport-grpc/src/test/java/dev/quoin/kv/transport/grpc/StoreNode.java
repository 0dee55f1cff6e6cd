package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.PagedScan;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ManualScheduler;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Serves requests from the real store, on the reference engine and in-memory files. It has no
 * threads or open files, and so need not be closed. Deadlines and sessions are ignored.
 */
public final class StoreNode implements RequestHandler {
  private final Platform platform =
      Platform.system().withFiles(new CrashableFiles()).withScheduler(new ManualScheduler());
  private final StoreService store =
      StoreService.open(
          EmbeddedKv.open(
              ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE),
              EmbeddedOptions.defaults().platform(platform)),
          SessionOptions.defaults(),
          SessionListener.NONE);

  /** Serves on a port until the process is killed: {@code StoreNode 7401}. */
  public static void main(String[] arguments) throws InterruptedException {
    Endpoint endpoint = new Endpoint("127.0.0.1", Integer.parseInt(arguments[0]));
    try (Listener listener =
        GrpcTransport.server().listen(ListenOptions.at(endpoint), new StoreNode())) {
      System.out.println("listening at " + listener.endpoint());
      new CountDownLatch(1).await();
    }
  }

  @Override
  public void handle(RequestContext received, Request request, Responder responder) {
    RequestContext context =
        RequestContext.until(platform.clock().nanos() + Duration.ofMinutes(1).toNanos());
    switch (request.type()) {
      case SCAN -> {
        PagedScan scan = store.scan(context, (Request.Scan) request);
        responder.onReady(() -> sendPages(scan, responder));
        sendPages(scan, responder);
      }
      case WATCH, GET_OVERVIEW, EXPORT, CREATE_KEYSPACE, DROP_KEYSPACE ->
          responder.fail(
              KvException.notApplied(ErrorCode.UNSUPPORTED, "not supported by this node"));
      default -> responder.answer(store.execute(context, request), true);
    }
  }

  private synchronized void sendPages(PagedScan scan, Responder responder) {
    while (scan.hasNext() && responder.isReady()) {
      Response page = scan.next();
      responder.answer(page, !scan.hasNext());
    }
  }
}
