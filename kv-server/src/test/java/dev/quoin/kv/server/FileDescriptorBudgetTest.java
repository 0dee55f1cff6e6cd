package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FileDescriptorBudgetTest {
  private static ListenerConfig listener(int maxConnections) {
    ListenOptions options = ListenOptions.at(new Endpoint("localhost", 0));
    return new ListenerConfig(
        "main", "netty", options.maxConnections(maxConnections), Map.of(), null);
  }

  @Test
  void connectionLimitIsCappedAtHalfOfTheAvailableFileDescriptors() {
    FileDescriptorBudget few = new FileDescriptorBudget(200, 2);
    assertThat(few.options(listener(16_384)).maxConnections()).isEqualTo(50);
    assertThat(few.options(listener(10)).maxConnections()).isEqualTo(10);
    assertThat(new FileDescriptorBudget(0, 1).options(listener(10)).maxConnections()).isEqualTo(1);
    assertThat(
            new FileDescriptorBudget(Long.MAX_VALUE, 1).options(listener(16_384)).maxConnections())
        .isEqualTo(16_384);
  }

  @Test
  void connectionLimitOfOneIsNotLoweredByTheRealFileDescriptorLimit() {
    assertThat(FileDescriptorBudget.now(1).options(listener(1)).maxConnections()).isEqualTo(1);
  }
}
