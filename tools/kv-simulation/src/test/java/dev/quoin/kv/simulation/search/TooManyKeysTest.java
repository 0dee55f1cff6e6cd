package dev.quoin.kv.simulation.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transport rejects a request with more keys than the heap can hold, before it decodes them. */
@Tag("simulation")
class TooManyKeysTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Response NOTHING = new Response.Entries(List.of());

  @ParameterizedTest
  @ValueSource(strings = {NettyTransport.NAME, GrpcTransport.NAME})
  void requestFailsAsTooLargeAndItsConnectionContinues(String name) {
    boolean isGrpc = name.equals(GrpcTransport.NAME);
    ServerTransport server = isGrpc ? GrpcTransport.server() : NettyTransport.server();
    try (Listener listener =
            server.listen(
                ListenOptions.at(new Endpoint("127.0.0.1", 0)),
                (context, request, responder) -> responder.answer(NOTHING, true));
        ClientTransport client = isGrpc ? GrpcTransport.client() : NettyTransport.client();
        Connection connection = client.connect(listener.endpoint(), TIMEOUT).join()) {
      int maxKeys = (int) RequestKeys.MAX_DECODED / (isGrpc ? 2 : 1);
      assertThat(getAll(connection, Bytes.utf8("k"), maxKeys + 1))
          .isInstanceOfSatisfying(
              KvException.class,
              e -> {
                assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE);
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
              });

      assertThat(getAll(connection, Bytes.copyOf(new byte[400]), 20_000)).isEqualTo(NOTHING);
    }
  }

  private static Object getAll(Connection connection, Bytes key, int count) {
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    connection.call(
        RequestContext.until(Platform.system().clock().nanos() + TIMEOUT.toNanos()),
        new Request.GetAll("k", Collections.nCopies(count, key), ReadOptions.DEFAULT),
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            outcome.complete(response);
          }

          @Override
          public void failed(KvException failure) {
            outcome.complete(failure);
          }
        });
    return outcome.join();
  }
}
