package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests health and metrics endpoints, error mapping, draining and settings. */
final class OpsEndpointsTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("localhost", 0));
  private static final RequestHandler SILENT = (context, request, responder) -> {};

  private final HttpClient client = HttpClient.newHttpClient();

  private HttpResponse<String> get(Listener listener, String path) throws Exception {
    URI uri = URI.create("http://" + listener.endpoint() + path);
    return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private record FakeProbe(boolean isReady, String metrics) implements NodeProbe {}

  @Test
  void readinessAndMetricsEndpointsReflectTheNodeState() throws Exception {
    FakeProbe busy = new FakeProbe(false, "quoin_requests 5\n");
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, SILENT, busy)) {
      assertThat(get(listener, "/livez").statusCode()).isEqualTo(200);
      HttpResponse<String> ready = get(listener, "/readyz");
      assertThat(ready.statusCode()).isEqualTo(503);
      assertThat(ready.headers().firstValue("Retry-After")).contains("1");
      HttpResponse<String> metrics = get(listener, "/metrics");
      assertThat(metrics.body()).isEqualTo("quoin_requests 5\n");
      assertThat(metrics.headers().firstValue("Content-Type"))
          .contains("text/plain; version=0.0.4; charset=utf-8");
    }
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, SILENT)) {
      assertThat(get(listener, "/readyz").body()).isEqualTo("ready\n");
      assertThat(get(listener, "/metrics").body()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CROSS_SHARD, 409",
    "UNSUPPORTED, 501",
    "DEADLINE_EXCEEDED, 504",
    "OVERLOADED, 503",
    "NO_SPACE, 507",
    "DAMAGED, 500"
  })
  void errorCodesMapToHttpStatuses(ErrorCode code, int status) throws Exception {
    KvException failure = new KvException(code, Outcome.IN_DOUBT, "why");
    RequestHandler handler = (context, request, responder) -> responder.fail(failure);
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, handler)) {
      HttpResponse<String> response = get(listener, "/v1/keyspaces");
      assertThat(response.statusCode()).isEqualTo(status);
      assertThat(response.body()).contains("\"code\":\"" + code + "\",\"outcome\":\"IN_DOUBT\"");
      assertThat(response.headers().firstValue("Retry-After")).isEmpty();
    }
  }

  @Test
  void unexpectedResponseTypeFromTheHandlerGets500() throws Exception {
    RequestHandler handler =
        (context, request, responder) -> responder.answer(Response.Done.INSTANCE, true);
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, handler)) {
      assertThat(get(listener, "/v1/keyspaces").statusCode()).isEqualTo(500);
    }
  }

  @Test
  void drainingListenerCompletesInFlightRequests() throws Exception {
    var waiting = new CompletableFuture<Responder>();
    RequestHandler handler = (context, request, responder) -> waiting.complete(responder);
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, handler)) {
      var response =
          client.sendAsync(
              HttpRequest.newBuilder(URI.create("http://" + listener.endpoint() + "/v1/keyspaces"))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      var responder = waiting.get();
      var drained = CompletableFuture.supplyAsync(() -> listener.drain(Duration.ofSeconds(20)));
      responder.answer(new Response.Names(List.of("a")), true);
      assertThat(response.get().body()).isEqualTo("{\"keyspaces\":[\"a\"]}\n");
      assertThat(drained.get()).isTrue();
    }
  }

  @Test
  void httpTransportRejectsUnknownAndInvalidSettings() {
    HttpServerTransportFactory factory = new HttpServerTransportFactory();
    Map<String, String> all =
        Map.of(
            "threads",
            "1",
            "held-bytes",
            "1000000",
            "timeout-millis",
            "500",
            "hosts",
            "kv.example");
    assertThat(factory.create(Platform.system(), all).name()).isEqualTo("http");
    assertThatThrownBy(() -> factory.create(Platform.system(), Map.of("cors", "on")))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("timeout-millis");
    assertThatThrownBy(() -> factory.create(Platform.system(), Map.of("threads", "0")))
        .isInstanceOf(KvException.class);
  }
}
