package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Environment variables override settings. A misspelled one prevents startup. */
class VariablesTest {
  @Test
  void clusterCanBeConfiguredByEnvironmentVariablesAlone() {
    NodeConfig config =
        NodeConfig.parse(
            "",
            "empty",
            Map.of(
                "QUOIN_NODE_NAME", "n1",
                "QUOIN_CLUSTER_FOUNDERS_N1", "a:1",
                "QUOIN_CLUSTER_FOUNDERS_N2", "b:2",
                "QUOIN_CLUSTER_FOUNDERS_N3", "c:3"));
    ClusterConfig cluster = Objects.requireNonNull(config.cluster());
    assertThat(cluster.founders())
        .hasSize(3)
        .containsEntry("n1", new Endpoint("a", 1))
        .containsEntry("n3", new Endpoint("c", 3));
  }

  @Test
  void environmentVariableOverridesAFoundersEndpoint() {
    NodeConfig config =
        NodeConfig.parse(
            "quoin { node.name = Kv-1, cluster.founders { Kv-1 = \"a:1\", Kv-2 = \"b:2\" } }",
            "file",
            Map.of("QUOIN_CLUSTER_FOUNDERS_KV_2", "c:3"));
    assertThat(Objects.requireNonNull(config.cluster()).founders())
        .containsOnly(
            Map.entry("Kv-1", new Endpoint("a", 1)), Map.entry("Kv-2", new Endpoint("c", 3)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          QUOIN_DISPATCH_MODLE          | unknown setting (did you mean QUOIN_DISPATCH_MODEL?)
          QUOIN_LISTENER_MAIN_ENDPOINT  | unknown setting (did you mean QUOIN_LISTENERS_MAIN_ENDPOINT?)
          QUOIN_LISTENERS_GRPC_ENDPOINT | unknown setting (a variable can only override a setting that has a default or is in the configuration file)
          QUOIN_STORE_SETTINGS_X        | unknown setting (a variable can only override a setting that has a default or is in the configuration file)
          QUOIN_CLUSTER_FOUNDERS        | unknown setting (a variable can only override a setting that has a default or is in the configuration file)
          QUOIN_CLUSTER_FOUNDERS_KV_2   | founder name KV_2 must contain only letters and digits, as in QUOIN_CLUSTER_FOUNDERS_N1 for n1; define other names in the configuration file
          """)
  void environmentVariableForAnUnknownSettingIsRejected(String variable, String message) {
    KvException failure =
        catchThrowableOfType(
            KvException.class, () -> NodeConfig.parse("", "file", Map.of(variable, "x")));
    assertThat(failure).hasMessage("variable " + variable + ": " + message);
    assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "QUOIN_HOME",
        "QUOIN_BUILD_DATE",
        "QUOIN_SERVICE_HOST",
        "QUOIN_STORE_SERVICE_PORT_HTTP",
        "QUOIN_STORE_PORT",
        "QUOIN_NODE_PORT_7400_TCP_ADDR",
        "QUOIN_STORE_ROOT"
      })
  void unrelatedEnvironmentVariablesWithTheQuoinPrefixAreIgnored(String variable) {
    String text = "quoin.store.data = data\nquoin.store.data = ${?QUOIN_STORE_ROOT}";
    assertThat(NodeConfig.parse(text, "file", Map.of(variable, "x")).name()).isEqualTo("node-1");
  }

  @Test
  void environmentVariableWithUndecodableCharactersIsRejected() {
    KvException failure =
        catchThrowableOfType(
            KvException.class,
            () -> NodeConfig.parse("", "file", Map.of("QUOIN_STORE_DATA", "/data/\uFFFD")));
    assertThat(failure)
        .hasMessageContaining("variable QUOIN_STORE_DATA")
        .hasMessageContaining("the locale's encoding");
  }
}
