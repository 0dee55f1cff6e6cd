package com.example.helpdesk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.ManagedWorkers;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Makes the tutorial's requests to the running application. */
class RunningServiceTest {
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir Path directory;
  private final HttpClient http = HttpClient.newHttpClient();
  private String address;

  private ConfigurableApplicationContext start() {
    return start(
        "--quoin.data=" + directory, "--quoin.serve.settings.listeners.main.endpoint=localhost:0");
  }

  private ConfigurableApplicationContext start(String first, String second) {
    ConfigurableApplicationContext context =
        SpringApplication.run(HelpDeskApplication.class, "--server.port=0", first, second);
    address = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    return context;
  }

  private String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        http.send(request.timeout(WAIT).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() == 200 ? response.body() : "status " + response.statusCode();
  }

  private String get(String path) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(address + path)));
  }

  private String post(String path, String type, String body) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create(address + "/tenants" + path))
            .header("Content-Type", type)
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  /** Returns a metric of the queue of mails. */
  private double metric(String name, String label) throws Exception {
    return get("/actuator/prometheus")
        .lines()
        .filter(line ->
            line.startsWith(name + "{") && line.contains("\"mails\"") && line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findAny()
        .orElseThrow();
  }

  @Test
  void tenantsRegisterUsersAndOpenListAndImportTickets() throws Exception {
    try (ConfigurableApplicationContext unused = start()) {
      post("/acme/users", FORM, "name=Ann&email=ann@example.com");
      assertThat(post("/acme/users", FORM, "name=Anne&email=ANN@example.com"))
          .isEqualTo("status 409");
      assertThat(post("/zeta/tickets", FORM, "email=ann@example.com&subject=a"))
          .isEqualTo("status 404");
      assertThat(post("/acme/tickets", FORM, "email=ann@example.com&subject=first")).isEqualTo("1");
      String old =
          "{\"40\": {\"email\": \"bob@example.com\", \"subject\": \"old\", \"status\": \"OPEN\"}}";
      assertThat(post("/acme/tickets/import", "application/json", old)).isEqualTo("1");
      assertThat(post("/acme/tickets/import", "application/json", old)).isEqualTo("status 409");
      assertThat(post("/acme/tickets", FORM, "email=ann@example.com&subject=newest"))
          .isEqualTo("41");
      assertThat(post("/acme/tickets/40/close", FORM, "")).contains("CLOSED");

      assertThat(get("/tenants/acme/tickets/count?status=OPEN")).isEqualTo("2");
      String page = get("/tenants/acme/tickets?status=OPEN&size=1");
      assertThat(page).contains("newest");
      Matcher token = Pattern.compile("\"nextToken\":\"([^\"]+)\"").matcher(page);
      assertThat(token.find()).as(page).isTrue();
      assertThat(get("/tenants/acme/tickets?status=OPEN&token=" + token.group(1)))
          .contains("first")
          .doesNotContain("newest");
    }
  }

  @Test
  void scrapeShowsDeadLettersAndABacklogAndOutlastsTheStore() throws Exception {
    try (ConfigurableApplicationContext context = start()) {
      post("/acme/users", FORM, "name=Bob&email=bob");
      post("/acme/tickets", FORM, "email=bob&subject=a");
      await().atMost(WAIT).until(() -> metric("quoin_queue_dead_letters", "") == 1);
      assertThat(metric("quoin_queue_attempts_seconds_count", "result=\"dead\"")).isEqualTo(1);

      context.getBean("mailWorkers", ManagedWorkers.class).stop();
      post("/acme/tickets", FORM, "email=bob&subject=b");
      await().atMost(WAIT).until(() -> metric("quoin_queue_due_age_seconds", "") > 1);

      context.getBean(Kv.class).close();
      String scrape = get("/actuator/prometheus");
      for (String file : List.of("prometheus/quoin-alerts.yml", "grafana/quoin.json")) {
        assertThat(
                Pattern.compile("quoin_(queue|task)_\\w+")
                    .matcher(Files.readString(Path.of("../../deploy", file)))
                    .results())
            .isNotEmpty()
            .allMatch(used -> scrape.contains("\n" + used.group() + "{"));
      }
    }
  }

  @Test
  void profileForAClusterConnectsToANode() throws Exception {
    String settings = "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }";
    try (Node node = Node.start(NodeConfig.parse(settings.formatted(directory), "test", Map.of()));
        ConfigurableApplicationContext context =
            start(
                "--spring.profiles.active=cluster",
                "--quoin.endpoints=" + node.endpoints().get("main"))) {
      assertThat(context.getBean(Kv.class)).isInstanceOf(KvClient.class);
      post("/acme/users", FORM, "name=Ann&email=ann@example.com");
      assertThat(post("/acme/tickets", FORM, "email=ann@example.com&subject=first")).isEqualTo("1");
    }
  }
}
