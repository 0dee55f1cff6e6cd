package dev.quoin.kv.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The compose file, with real nodes in place of its containers. */
@Tag("campaign")
class ComposeTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  private static JsonNode read(String file) throws IOException {
    return Manifests.yaml(Files.readString(Manifests.DEPLOY.resolve(file))).get(0);
  }

  @Test
  void composeMountsExistAndPortsBindToLoopback() throws IOException {
    JsonNode compose = read("compose.yaml");
    assertThat(compose.get("services").size()).isEqualTo(5);
    for (JsonNode service : compose.get("services")) {
      service.get("ports").forEach(port -> assertThat(port.asString()).startsWith("127.0.0.1:"));
      for (JsonNode volume : service.get("volumes")) {
        String source = volume.asString().split(":", -1)[0];
        if (source.startsWith("./")) {
          assertThat(Manifests.DEPLOY.resolve(source)).isRegularFile();
        } else {
          assertThat(compose.get("volumes").propertyNames()).contains(source);
        }
      }
    }
  }

  @Test
  void composeNodesFormAClusterThatPrometheusCanScrape(@TempDir Path directory) throws Exception {
    JsonNode services = read("compose.yaml").get("services");
    String config = Files.readString(Manifests.DEPLOY.resolve("compose/quoin.conf"));
    try (LocalContainers containers = new LocalContainers(directory)) {
      // One directory for all, like the shared volume.
      containers.mount("shared", "/backups");
      for (String name : NODES) {
        containers.mount(name, "/data");
        Map<String, String> environment = new HashMap<>(LocalContainers.imageEnvironment());
        services
            .get(name)
            .get("environment")
            .forEachEntry((variable, value) -> environment.put(variable, value.asString()));
        environment.compute("QUOIN_BACKUP_TO", (variable, to) -> containers.localize("shared", to));
        assertThat(containers.start(name, config, environment).name()).isEqualTo(name);
      }
      try (Kv kv =
          KvClient.builder()
              .transport(NettyTransport.client())
              .endpoints(containers.localize("n2", "n2:7410"))
              .build()) {
        for (String name : NODES) {
          String check =
              services
                  .get(name)
                  .at("/healthcheck/test/3")
                  .asString()
                  .replace("/7403", "/" + containers.port(name, 7403));
          Awaits.until(
              name + " is healthy",
              () -> new ProcessBuilder("bash", "-c", check).start().waitFor() == 0);
        }
        kv.keyspace("default").put(Bytes.utf8("key"), Bytes.utf8("value"));
        assertThat(kv.keyspace("default").get(Bytes.utf8("key"))).isPresent();
      }
      JsonNode targets =
          read("compose/prometheus.yml").at("/scrape_configs/0/static_configs/0/targets");
      assertThat(targets.size()).isEqualTo(NODES.size());
      for (JsonNode target : targets) {
        URI url = URI.create("http://" + containers.localize("n1", target.asString()) + "/metrics");
        try (InputStream metrics = url.toURL().openStream()) {
          assertThat(new String(metrics.readAllBytes(), UTF_8)).contains("quoin_server_ready 1");
        }
      }
    }
  }
}
