package dev.quoin.kv.transport.netty;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The one end of a call, to be waited for. */
final class Told implements AnswerListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final CompletableFuture<Response> end = new CompletableFuture<>();

  /** Makes a call and returns what will be told. */
  static Told of(Connection connection, Request request) {
    return of(connection, request, TIMEOUT);
  }

  static Told of(Connection connection, Request request, Duration within) {
    Told told = new Told();
    long deadline = Platform.system().clock().nanos() + within.toNanos();
    connection.call(RequestContext.until(deadline), request, told);
    return told;
  }

  @Override
  public void answered(Response response, boolean last) {
    if (last) {
      end.complete(response);
    }
  }

  @Override
  public void failed(KvException failure) {
    end.completeExceptionally(failure);
  }

  boolean isDone() {
    return end.isDone();
  }

  Response answer() throws Exception {
    return end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  KvException failure() throws Exception {
    try {
      throw new AssertionError("answered: " + answer());
    } catch (java.util.concurrent.ExecutionException e) {
      return (KvException) e.getCause();
    }
  }
}
