package dev.quoin.kv.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A minimal custom transport that serves entries over HTTP. Once a node is given this factory,
 * {@code curl -T file localhost:8080/users/alice} writes an entry and {@code curl
 * localhost:8080/users/alice} reads it.
 */
public final class HttpTransport implements ServerTransportFactory {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int THREADS = 8;

  @Override
  public String name() {
    return "plain-http";
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    return new ServerTransport() {
      @Override
      public String name() {
        return HttpTransport.this.name();
      }

      @Override
      public Listener listen(ListenOptions options, RequestHandler handler) {
        return new HttpListener(options.endpoint(), handler, platform.clock());
      }
    };
  }

  private static final class HttpListener implements Listener {
    private final String host;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    HttpListener(Endpoint at, RequestHandler handler, Clock clock) {
      try {
        this.host = at.host();
        this.server = HttpServer.create(new InetSocketAddress(at.host(), at.port()), 0);
      } catch (IOException e) {
        throw KvException.notApplied(ErrorCode.IN_USE, "cannot listen at " + at + ": " + e, e);
      }
      server.createContext("/", exchange -> answer(exchange, handler, clock));
      server.setExecutor(threads);
      server.start();
    }

    @Override
    public Endpoint endpoint() {
      return new Endpoint(host, server.getAddress().getPort());
    }

    @Override
    public int connections() {
      return 0;
    }

    @Override
    public boolean drain(Duration timeout) {
      // Wait on the executor: HttpServer.stop sleeps for its whole delay even when idle.
      threads.shutdown();
      try {
        return threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      } finally {
        close();
      }
    }

    @Override
    public void close() {
      server.stop(0);
      threads.shutdown();
    }
  }

  private static void answer(HttpExchange exchange, RequestHandler handler, Clock clock)
      throws IOException {
    try (exchange) {
      String[] path = exchange.getRequestURI().getPath().split("/", 3);
      Request request = path.length < 3 ? null : request(exchange, path[1], Bytes.utf8(path[2]));
      if (request == null) {
        exchange.sendResponseHeaders(400, -1);
        return;
      }
      SingleResponse answer = new SingleResponse();
      handler.handle(RequestContext.until(clock.nanos() + TIMEOUT.toNanos()), request, answer);
      send(exchange, answer.end.join());
    } catch (CompletionException e) {
      exchange.sendResponseHeaders(500, -1);
    }
  }

  private static Request request(HttpExchange exchange, String keyspace, Bytes key)
      throws IOException {
    return switch (exchange.getRequestMethod()) {
      case "PUT" -> {
        Bytes value = Bytes.copyOf(exchange.getRequestBody().readAllBytes());
        yield new Request.Put(keyspace, key, value, PutOptions.ALWAYS);
      }
      case "DELETE" -> new Request.Delete(keyspace, key, DeleteOptions.ALWAYS);
      default -> new Request.Get(keyspace, key, ReadOptions.DEFAULT);
    };
  }

  private static void send(HttpExchange exchange, Response response) throws IOException {
    if (response instanceof Response.Found found) {
      byte[] value = found.entry() == null ? new byte[0] : found.entry().value().toByteArray();
      exchange.sendResponseHeaders(
          found.entry() == null ? 404 : 200, value.length == 0 ? -1 : value.length);
      exchange.getResponseBody().write(value);
    } else {
      exchange.sendResponseHeaders(204, -1);
    }
  }

  /** Completes a future with the result of a call that has a single response. */
  private static final class SingleResponse implements Responder {
    final CompletableFuture<Response> end = new CompletableFuture<>();

    @Override
    public void answer(Response response, boolean last) {
      end.complete(response);
    }

    @Override
    public void fail(KvException failure) {
      end.completeExceptionally(failure);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void onReady(Runnable task) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }
}
