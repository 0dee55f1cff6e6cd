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

/** The final response or failure of a call. */
final class CallResult implements AnswerListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final CompletableFuture<Response> future = new CompletableFuture<>();

  /** Starts a call. */
  static CallResult of(Connection connection, Request request) {
    return of(connection, request, TIMEOUT);
  }

  static CallResult of(Connection connection, Request request, Duration timeout) {
    CallResult result = new CallResult();
    long deadline = Platform.system().clock().nanos() + timeout.toNanos();
    connection.call(RequestContext.until(deadline), request, result);
    return result;
  }

  @Override
  public void answered(Response response, boolean last) {
    if (last) {
      future.complete(response);
    }
  }

  @Override
  public void failed(KvException failure) {
    future.completeExceptionally(failure);
  }

  boolean isDone() {
    return future.isDone();
  }

  Response answer() throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  KvException failure() throws Exception {
    try {
      throw new AssertionError("answered: " + answer());
    } catch (java.util.concurrent.ExecutionException e) {
      return (KvException) e.getCause();
    }
  }
}
