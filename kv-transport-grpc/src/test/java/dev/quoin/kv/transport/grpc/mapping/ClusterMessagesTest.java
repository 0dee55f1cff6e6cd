package dev.quoin.kv.transport.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.transport.grpc.v1.CreateKeyspaceRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterMessagesTest {
  @ParameterizedTest
  @CsvSource({"'', tag", "whole, whole", "single, single"})
  void keyspaceIsRoutedByTagUnlessTheRequestNamesARule(String route, String rule) {
    var request = CreateKeyspaceRequest.newBuilder().setName("shop").setRoute(route).build();

    assertThat(ClusterMessages.createKeyspace(request).rule()).hasToString(rule);
  }
}
