package dev.quoin.kv.recipes;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A real history overflows only after many megabytes, so these watches claim it on demand. */
final class LosingHistory {
  private LosingHistory() {}

  /** Returns a keyspace whose watches fail in place of changes for which {@code isLost} holds. */
  static Keyspace of(Keyspace keyspace, BooleanSupplier isLost) {
    return checking(
        keyspace,
        _ -> {},
        response -> {
          if (response.parts().stream()
              .flatMap(part -> part.changes().stream())
              .anyMatch(_ -> isLost.getAsBoolean())) {
            throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the watch fell behind");
          }
        });
  }

  /** Returns a keyspace that passes each poll and its response to a check, which may throw. */
  static Keyspace checking(
      Keyspace keyspace, Consumer<Request.Watch> polls, Consumer<Response.Changes> responses) {
    return ForwardingStore.decorate(
        keyspace,
        store ->
            new ForwardingStore(store) {
              @Override
              public WatchRequests newWatch(long nanos) {
                return new Checked(store.newWatch(nanos), polls, responses);
              }
            });
  }

  private record Checked(
      WatchRequests real, Consumer<Request.Watch> polls, Consumer<Response.Changes> responses)
      implements WatchRequests {
    @Override
    public CompletableFuture<Response.Changes> ask(Request.Watch request) {
      polls.accept(request);
      return real.ask(request);
    }

    @Override
    public Response.Changes await(CompletableFuture<Response.Changes> answer) {
      Response.Changes response = real.await(answer);
      responses.accept(response);
      return response;
    }

    @Override
    public CompletableFuture<?> probe(Request.Revalidate request, Duration timeout) {
      return real.probe(request, timeout);
    }

    @Override
    public void pause(Duration time) {
      real.pause(time);
    }
  }
}
