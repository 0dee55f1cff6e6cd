package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the static files of the web console and the JSON that it fetches. */
final class ConsolePagesTest {
  /** Matches a reference from one console file to another. */
  private static final Pattern REFERENCE =
      Pattern.compile("(?:src|href)=\"([^\"#/][^\"]*)\"|from '\\./([^']+)'");

  @TempDir Path directory;

  @Test
  void consoleAssetsAreLocalAndHaveAStrictContentSecurityPolicy() throws Exception {
    try (WebNode node = WebNode.start(directory, "")) {
      Deque<String> open = new ArrayDeque<>(List.of("/console"));
      Set<String> seen = new HashSet<>(open);
      while (!open.isEmpty()) {
        String path = open.remove();
        HttpResponse<byte[]> file = node.get(path);
        assertThat(file.statusCode()).as(path).isEqualTo(200);
        assertThat(file.headers().firstValue("Content-Security-Policy").orElseThrow())
            .startsWith("default-src 'none'; script-src 'self'")
            .doesNotContain("unsafe");
        String text = new String(file.body(), UTF_8);
        assertThat(text.replace("http://www.w3.org/2000/svg", ""))
            .as(path)
            .doesNotContain("://", "style=\"", "onclick=\"", "innerHTML =");
        REFERENCE
            .matcher(text)
            .results()
            .map(found ->
                found.group(1) == null ? "/console/" + found.group(2) : "/" + found.group(1))
            .filter(seen::add)
            .forEach(open::add);
      }
      assertThat(seen).contains("/console/console.css", "/console/entry.js", "/console/value.js");
    }
  }

  @Test
  void rootRedirectsToTheConsoleWhichSupportsEtagCaching() throws Exception {
    try (WebNode node = WebNode.start(directory, "")) {
      assertThat(node.get("/", "Accept", "text/html,*/*").headers().firstValue("Location"))
          .contains("console");
      String tag = node.get("/console").headers().firstValue("ETag").orElseThrow();
      assertThat(node.get("/console", "If-None-Match", tag).statusCode()).isEqualTo(304);
      assertThat(node.get("/console", "If-None-Match", "\"other\"").statusCode()).isEqualTo(200);
      assertThat(node.get("/console/secret.js").statusCode()).isEqualTo(404);
    }
  }

  @Test
  @Tag("integration")
  void clusterEndpointReportsTrafficLagAndUnreachableNodes() throws Exception {
    String cluster =
        "}, quoin.node.name = n1, quoin.store.durability = sync, quoin.cluster {"
            + " founders { n1 = \"localhost:%s\", n2 = \"localhost:%s\" }, shards = 2, heartbeat = 50 ms";
    String ports = cluster.formatted(FreePorts.next(1), FreePorts.next(1));
    try (WebNode first = WebNode.start(directory.resolve("1"), ports)) {
      String second = ports.replace("name = n1", "name = n2");
      try (WebNode _ = WebNode.start(directory.resolve("2"), second)) {
        String entry = "/v1/keyspaces/default/entries/%FF";
        Awaits.until(
            "the cluster to accept a write",
            () -> first.send("PUT", entry, "x").statusCode() == 204);
        Awaits.until(
            "traffic metrics of both nodes",
            () -> {
              JsonNode status = WebNode.json(first.get("/v1/cluster"));
              return status.at("/nodes/1/traffic/writesPerSecond").isNumber()
                  && status.at("/traffic/0/p99Seconds").isNumber();
            });
        JsonNode status = WebNode.json(first.get("/v1/cluster"));
        assertThat(status.at("/answeredBy").asString()).isEqualTo("n1");
        assertThat(status.at("/nodes/1/answers").asBoolean()).isTrue();
        assertThat(status.at("/groups/1/replicas/0/lag").isNumber()).isTrue();
        assertThat(status.at("/slowest").findValuesAsString("base64")).contains("/w==");
      }
      JsonNode stopped = WebNode.json(first.get("/v1/cluster")).at("/nodes/1");
      assertThat(stopped.get("answers").asBoolean()).isFalse();
      assertThat(stopped.get("failure").asString()).isNotEmpty();
    }
  }
}
