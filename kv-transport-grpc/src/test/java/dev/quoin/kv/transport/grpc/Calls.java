package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Adapts calls on a {@link Connection} to futures. */
public final class Calls {
  private Calls() {}

  /** Starts a call with a timeout of 30 seconds, and returns its first response or its failure. */
  public static CompletableFuture<Response> start(Connection connection, Request request) {
    CompletableFuture<Response> result = new CompletableFuture<>();
    connection.call(
        RequestContext.until(Platform.system().clock().nanos() + Duration.ofSeconds(30).toNanos()),
        request,
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            result.complete(response);
          }

          @Override
          public void failed(KvException failure) {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }
}
