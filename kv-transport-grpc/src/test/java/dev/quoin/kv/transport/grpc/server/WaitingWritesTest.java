package dev.quoin.kv.transport.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.Calls;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests writes that wait on the node for room for the values that they return. */
@Tag("integration")
final class WaitingWritesTest {
  /** The number of the largest results that fit in half of the budget. */
  private static final int FITTING = 4;

  private static final Bytes KEY = Bytes.utf8("k");
  private static final Request GET_AND_DELETE =
      new Request.Transact(
          List.of(),
          List.of(
              new Request.Get("default", KEY, ReadOptions.DEFAULT),
              new Request.Delete("default", KEY, DeleteOptions.ALWAYS)),
          List.of());

  private final List<Responder> arrivals = new CopyOnWriteArrayList<>();

  private GrpcListener listen() {
    return new GrpcListener(
        ListenOptions.at(new Endpoint("127.0.0.1", 0)),
        GrpcOptions.defaults(),
        (context, request, responder) -> arrivals.add(responder),
        new MemoryBudget(2 << 20));
  }

  private static ClientTransport client(boolean isUnary) {
    GrpcOptions options = GrpcOptions.defaults();
    return isUnary ? GrpcTransport.unaryClient(options) : GrpcTransport.client(options);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesWaitBeforeTheyRunAndLoseNoResponse(boolean isUnary) throws Exception {
    int calls = 10 * FITTING;
    Entry large = new Entry(KEY, Bytes.copyOf(new byte[250_000]), new Version(1, 0));
    Response removed =
        new Response.Transacted(
            Response.Transacted.SUCCEEDED,
            List.of(new Response.Found(large), new Response.Counted(1)));
    try (GrpcListener listener = listen();
        ClientTransport client = client(isUnary)) {
      Connection connection = client.connect(listener.endpoint(), Duration.ofSeconds(30)).get();
      var results =
          Stream.generate(() -> Calls.start(connection, GET_AND_DELETE)).limit(calls).toList();

      for (int i = 0; i < calls; i++) {
        int answered = i;
        Awaits.until("the next write", () -> arrivals.size() > answered);
        assertThat(arrivals).hasSizeLessThanOrEqualTo(answered + FITTING + 1);
        arrivals.get(answered).answer(removed, true);
      }

      for (var result : results) {
        assertThat(result.get()).isEqualTo(removed);
      }
      assertThat(arrivals).hasSize(calls);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeWithoutRoomIsRejectedBeforeItsClientTimesOut(boolean isUnary) throws Exception {
    try (GrpcListener listener = listen();
        ClientTransport client = client(isUnary)) {
      Connection connection = client.connect(listener.endpoint(), Duration.ofSeconds(30)).get();
      for (int i = 0; i < FITTING; i++) {
        var _ = Calls.start(connection, GET_AND_DELETE);
      }
      Awaits.until("the room is taken", () -> arrivals.size() == FITTING);

      KvException failure = failureWithin(Duration.ofSeconds(8), connection).get();

      assertThat(failure.code()).isEqualTo(ErrorCode.OVERLOADED);
      assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(arrivals).hasSize(FITTING);
    }
  }

  private static CompletableFuture<KvException> failureWithin(
      Duration timeout, Connection connection) {
    CompletableFuture<KvException> result = new CompletableFuture<>();
    connection.call(
        RequestContext.until(Platform.system().clock().nanos() + timeout.toNanos()),
        GET_AND_DELETE,
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            result.completeExceptionally(new AssertionError("answered: " + response));
          }

          @Override
          public void failed(KvException failure) {
            result.complete(failure);
          }
        });
    return result;
  }
}
