package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.concurrent.CompletableFuture;

/** Completes a future with the first response to a request, and cancels any others. */
public record FutureResponder(CompletableFuture<Response> result) implements Responder {
  @Override
  public void answer(Response response, boolean last) {
    result.complete(response);
  }

  @Override
  public void fail(KvException failure) {
    result.completeExceptionally(failure);
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void onReady(Runnable task) {}

  @Override
  public boolean isCancelled() {
    return result.isDone();
  }
}
