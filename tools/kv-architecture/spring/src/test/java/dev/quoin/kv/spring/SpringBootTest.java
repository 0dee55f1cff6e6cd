package dev.quoin.kv.spring;

import static dev.quoin.kv.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The README's client and an embedded node, with the library versions that Spring Boot selects. */
class SpringBootTest {
  @SpringBootApplication
  static class Application {
    @Bean
    Node node(@Value("${data}") String data) {
      String settings =
          """
          quoin.store.data = "%s"
          quoin.listeners {
            main.endpoint = "localhost:0"
            grpc { transport = grpc, endpoint = "localhost:0" }
            web { transport = http, endpoint = "localhost:0" }
          }
          """
              .formatted(data);
      return Node.start(NodeConfig.parse(settings, "application", Map.of()));
    }

    @Bean
    Kv kv(Node node) {
      String endpoint = node.endpoints().get("main").toString();
      return KvClient.builder().transport(NettyTransport.client()).endpoints(endpoint).build();
    }
  }

  @Test
  void entryWrittenByTheNativeClientIsReadableOverGrpcAndHttp(@TempDir Path data) throws Exception {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(
            Application.class, "--data=" + data, "--spring.main.web-application-type=none")) {
      context.getBean(Kv.class).keyspace("users").put(utf8("user:1"), utf8("Alice"));

      Node node = context.getBean(Node.class);
      String grpc = node.endpoints().get("grpc").toString();
      try (Kv kv = KvClient.builder().transport(GrpcTransport.client()).endpoints(grpc).build()) {
        assertEquals(utf8("Alice"), kv.keyspace("users").get(utf8("user:1")).orElseThrow().value());
      }
      assertEquals("Alice", get(node, "/v1/keyspaces/users/entries/user:1"));
      assertTrue(get(node, "/metrics").contains("quoin_"));
    }
  }

  private static String get(Node node, String path) throws Exception {
    URI uri = URI.create("http://" + node.endpoints().get("web") + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
