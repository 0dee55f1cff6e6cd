package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMetricsTest {
  @TempDir Path directory;

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private long requests(String kind, String outcome) {
    return registry
        .get("quoin.server.requests")
        .tag("kind", kind)
        .tag("outcome", outcome)
        .timer()
        .count();
  }

  private double gauge(String name) {
    return registry.get("quoin.server." + name).tag("node", "test").gauge().value();
  }

  @Test
  void requestsAreCountedByKindAndOutcome() throws Exception {
    Nodes nodes = new Nodes();
    NodeMetrics metrics = new NodeMetrics(registry);
    try (Node node = Node.start(Nodes.config(directory, ""), nodes.parts(metrics));
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      metrics.watch(node);
      for (int i = 0; i < 3; i++) {
        Nodes.call(connection, new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS));
      }
      Request bad = new Request.Put("k", Bytes.EMPTY, utf8("1"), PutOptions.ALWAYS);
      assertThatThrownBy(() -> Nodes.call(connection, bad)).isInstanceOf(KvException.class);
      Awaits.until(() -> requests("put", "ok") == 3);
      assertThat(requests("put", "invalid_argument")).isEqualTo(1);
      assertThat(registry.get("quoin.server.queue").tag("kind", "put").timer().count())
          .isEqualTo(4);
      assertThat(gauge("connections")).isEqualTo(1);
      assertThat(gauge("requests.under.way")).isZero();
      assertThat(gauge("requests.waiting")).isZero();
      assertThat(gauge("bytes.under.way")).isZero();
    }
  }

  @Test
  void gaugesAreRemovedOnCloseAndRegisteredAgainByTheNextNode() {
    for (int start = 0; start < 2; start++) {
      Nodes nodes = new Nodes();
      NodeMetrics metrics = new NodeMetrics(registry);
      try (Node node = Node.start(Nodes.config(directory, ""), nodes.parts(metrics))) {
        metrics.watch(node);
        assertThat(gauge("connections")).isZero();
      }
      assertThat(registry.find("quoin.server.connections").gauge()).isNull();
    }
  }

  @Test
  void rejectedRequestsAndInternalErrorsAreCounted() {
    NodeMetrics metrics = new NodeMetrics(registry);
    metrics.refused(RequestKind.GET, ErrorCode.OVERLOADED, 5);
    metrics.refused(RequestKind.GET, ErrorCode.OVERLOADED, 5);
    metrics.defect(RequestKind.SCAN, new IllegalStateException("a bug"));
    assertThat(
            registry
                .get("quoin.server.refused")
                .tag("kind", "get")
                .tag("reason", "overloaded")
                .counter()
                .count())
        .isEqualTo(2);
    assertThat(registry.get("quoin.server.defects").tag("kind", "scan").counter().count())
        .isEqualTo(1);
  }
}
