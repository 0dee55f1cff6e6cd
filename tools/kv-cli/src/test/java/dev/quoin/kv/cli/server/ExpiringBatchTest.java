package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every protocol that supports batches transmits the expiry of their entries. */
@Tag("integration")
final class ExpiringBatchTest {
  private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

  @Test
  void expiryOfAPutInABatchIsStoredOverHttpGrpcAndTheNativeProtocol(@TempDir Path directory)
      throws Exception {
    String settings =
        """
        quoin.store.data = "%s"
        quoin.listeners {
          main.endpoint = "localhost:0"
          grpc { transport = grpc, endpoint = "localhost:0" }
          web { transport = http, endpoint = "localhost:0" }
        }
        """
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()))) {
      String body = "{\"writes\":[{\"put\":{\"key\":\"web\",\"value\":\"1\",\"ttl\":\"1h\"}}]}";
      HttpRequest post =
          HttpRequest.newBuilder(
                  URI.create("http://" + node.endpoints().get("web") + "/v1/keyspaces/users/batch"))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      assertThat(
              HttpClient.newHttpClient()
                  .send(post, HttpResponse.BodyHandlers.discarding())
                  .statusCode())
          .isEqualTo(204);
      Map.of("main", NettyTransport.client(), "grpc", GrpcTransport.client())
          .forEach((listener, transport) -> {
            try (Kv kv =
                KvClient.builder()
                    .transport(transport)
                    .endpoints(node.endpoints().get(listener).toString())
                    .build()) {
              Keyspace users = kv.keyspace("users");
              Bytes key = utf8(listener);
              users.batch(
                  Batch.builder()
                      .put(key, key, Expiry.at(LATER))
                      .put(utf8("plain"), key)
                      .delete(utf8("none"))
                      .build());
              users.batch(Batch.builder().put(key, key, Expiry.KEPT).build());
              assertThat(users.expiry(key)).contains(LATER);
              assertThat(users.expiry(utf8("plain"))).isEmpty();
              assertThat(users.expiry(utf8("web"))).isPresent();
            }
          });
    }
  }
}
