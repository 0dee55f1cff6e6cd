package dev.quoin.kv.spi.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
  @ParameterizedTest
  @CsvSource({
    "localhost:7400, localhost, 7400",
    "10.0.0.1:0, 10.0.0.1, 0",
    "[::1]:65535, ::1, 65535",
  })
  void endpointRoundTripsThroughParseAndToString(String text, String host, int port) {
    Endpoint endpoint = Endpoint.parse(text);
    assertThat(endpoint).isEqualTo(new Endpoint(host, port));
    assertThat(endpoint.toString()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "localhost",
        ":7400",
        "localhost:",
        "localhost:x",
        "localhost:65536",
        "localhost:-1",
        "::1:7400",
        "[]:7400",
        "a:b:7400"
      })
  void parseRejectsMalformedEndpoints(String text) {
    assertThatThrownBy(() -> Endpoint.parse(text))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContaining("expected: host:port");
  }

  @Test
  void listenOptionsKeepValidValuesAndRejectNonPositiveOnes() {
    ListenOptions options =
        ListenOptions.at(Endpoint.parse("localhost:0"))
            .clusterId("c")
            .maxFrameBytes(7)
            .maxConnections(8)
            .timeouts(Duration.ofSeconds(1), Duration.ofSeconds(2));
    assertThat(options)
        .isEqualTo(
            new ListenOptions(
                new Endpoint("localhost", 0),
                "c",
                7,
                8,
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                null));
    assertThatThrownBy(() -> options.maxFrameBytes(0))
        .hasMessage("maxFrameBytes: 0 (expected: > 0)");
    assertThatThrownBy(() -> options.maxConnections(-1))
        .hasMessage("maxConnections: -1 (expected: > 0)");
    assertThatThrownBy(() -> options.timeouts(Duration.ZERO, Duration.ofSeconds(1)))
        .hasMessage("handshakeTimeout: 0 (expected: > 0)");
  }
}
