package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics and readiness that running nodes report. */
class PrometheusTest {
  private static final Path RULES = Path.of("../deploy/prometheus/quoin-alerts.yml");
  private static final Path DASHBOARD = Path.of("../deploy/grafana/quoin.json");
  private static final Pattern METRIC = Pattern.compile("\\b(quoin|jvm|process|disk)_[a-z_]+\\b");
  private static final String CLUSTER =
      """
      quoin.cluster {
        founders { n1 = "localhost:7511", n2 = "localhost:7512", n3 = "localhost:7513" }
        peer.transport = loopback
        shards = 2
        heartbeat = 50 ms
      }
      """;

  @TempDir Path directory;

  private final ProbedNodes nodes = new ProbedNodes();

  /** Returns the metrics that the alert rules and the dashboard use. */
  private static Set<String> requiredMetrics() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path file : List.of(RULES, DASHBOARD)) {
      METRIC.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group()));
    }
    assertThat(names).contains("quoin_server_requests_seconds_bucket", "quoin_raft_leaderless");
    // Only a node with TLS has this one; see NodeCertificatesTest.
    assertThat(names.remove("quoin_server_certificate_expiry_timestamp_seconds")).isTrue();
    // Applications export these; see RunningServiceTest of the help desk.
    assertThat(names.removeIf(name -> name.matches("quoin_(queue|task)_.*"))).isTrue();
    return names;
  }

  private Scrape scrape(String node) throws Exception {
    String text = nodes.probe(node).metrics();
    if (hasPromtool()) {
      promtool(text, "check", "metrics");
    }
    return new Scrape(text);
  }

  private static boolean hasPromtool() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(path -> Files.isExecutable(Path.of(path, "promtool")));
  }

  /** Runs promtool, asserts that it succeeds, and returns its output. */
  private String promtool(String input, String... arguments) throws Exception {
    assertThat(hasPromtool()).as("promtool is on the PATH; it comes with Prometheus").isTrue();
    Path in = Files.writeString(directory.resolve("promtool.in"), input);
    Path out = directory.resolve("promtool.out");
    List<String> command = Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList();
    Process process =
        new ProcessBuilder(command)
            .redirectInput(in.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile())
            .start();
    assertThat(process.waitFor()).as(Files.readString(out)).isZero();
    return Files.readString(out);
  }

  @Test
  @Tag("campaign")
  void prometheusLoadsItsConfigurationAndEveryRule() throws Exception {
    Path config = directory.resolve("prometheus.yml");
    Files.copy(Path.of("../deploy/compose/prometheus.yml"), config);
    Files.copy(RULES, directory.resolve(RULES.getFileName()));
    // A rule that is indented too far becomes part of the description above it.
    long rules = Pattern.compile("- alert:").matcher(Files.readString(RULES)).results().count();
    assertThat(promtool("", "check", "config", config.toString()))
        .contains("SUCCESS: " + rules + " rules found");
  }

  @Test
  @Tag("campaign")
  void certificateAlertsFireTwoWeeksBeforeTheExpiryAndAfterIt() throws Exception {
    Files.copy(RULES, directory.resolve("rules.yml"));
    Path file = directory.resolve("alerts.yml");
    Files.writeString(
        file,
        """
        rule_files: [rules.yml]
        tests:
          - interval: 1m
            input_series:
              - series: quoin_server_certificate_expiry_timestamp_seconds{subject="expired", own="true"}
                values: 60x10
              - series: quoin_server_certificate_expiry_timestamp_seconds{subject="other CA", own="false"}
                values: 60x10
              - series: quoin_server_certificate_expiry_timestamp_seconds{subject="13 days"}
                values: 1123200x10
              - series: quoin_server_certificate_expiry_timestamp_seconds{subject="15 days"}
                values: 1296000x10
            promql_expr_test:
              - expr: count by (alertname, subject) (ALERTS{alertstate="firing"})
                eval_time: 10m
                exp_samples:
                  - {labels: '{alertname="QuoinCertificateExpired", subject="expired"}', value: 1}
                  - {labels: '{alertname="QuoinTrustedCaExpired", subject="other CA"}', value: 1}
                  - {labels: '{alertname="QuoinCertificateExpiring", subject="13 days"}', value: 1}
        """);
    assertThat(promtool("", "test", "rules", file.toString())).contains("SUCCESS");
  }

  @Test
  @Tag("campaign")
  void fullnessAlertsWarnAt80PercentAndEscalateWhenWritesAreRejected() throws Exception {
    Files.copy(RULES, directory.resolve("rules.yml"));
    Path file = directory.resolve("alerts.yml");
    Files.writeString(
        file,
        """
        rule_files: [rules.yml]
        tests:
          - interval: 1m
            input_series:
              - series: quoin_cluster_resource_used_bytes{instance="n1", resource="memory"}
                values: 79x4 80x4 100 10x5
              - series: quoin_cluster_resource_limit_bytes{instance="n1", resource="memory"}
                values: 100x16
              - series: quoin_cluster_resource_full{instance="n1", resource="memory"}
                values: 0x9 1 0x5
              - series: quoin_cluster_resource_used_bytes{instance="n1", resource="disk"}
                values: 10x16
              - series: quoin_cluster_resource_limit_bytes{instance="n1", resource="disk"}
                values: 100x16
            promql_expr_test:
              - {expr: ALERTS, eval_time: 4m, exp_samples: []}
              - {expr: ALERTS, eval_time: 15m, exp_samples: []}
              - expr: count by (alertname, resource) (ALERTS{alertstate="firing"})
                eval_time: 9m
                exp_samples:
                  - {labels: '{alertname="QuoinNodeAlmostFull", resource="memory"}', value: 1}
            alert_rule_test:
              - alertname: QuoinNodeFull
                eval_time: 10m
                exp_alerts:
                  - exp_labels: {severity: critical, instance: n1, resource: memory}
                    exp_annotations:
                      summary: The memory of n1 is full
                      description: >-
                        The shards on this node reject new data with NO_SPACE. Reads and deletes
                        still work. Delete data, add nodes, or restart the node with a larger heap
                        (-Xmx). See entry 6 of the runbook.
        """);
    assertThat(promtool("", "test", "rules", file.toString())).contains("SUCCESS");
  }

  @Test
  @Tag("campaign")
  void queueAlertsFireForAnOldDueJobAndForNewDeadLetters() throws Exception {
    Files.copy(RULES, directory.resolve("rules.yml"));
    Path file = directory.resolve("alerts.yml");
    Files.writeString(
        file,
        """
        rule_files: [rules.yml]
        tests:
          - interval: 1m
            input_series:
              - series: quoin_queue_due_age_seconds{queue="stopped", instance="a"}
                values: 0+60x40
              - series: quoin_queue_due_age_seconds{queue="busy", instance="a"}
                values: 20x40
              - series: quoin_queue_dead_letters{queue="old letters", instance="a"}
                values: 7x40
              - series: quoin_queue_dead_letters{queue="crashed", instance="a"}
                values: 0x16 1x23
              - series: quoin_queue_attempts_seconds_count{queue="failed", result="dead", instance="a"}
                values: 0x16 1x23
              - series: quoin_queue_attempts_seconds_count{queue="busy", result="failed", instance="a"}
                values: 0+5x40
            promql_expr_test:
              - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10m, exp_samples: []}
              - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
                eval_time: 18m
                exp_samples:
                  - {labels: '{alertname="QuoinQueueBacklog", queue="stopped"}', value: 1}
                  - {labels: '{alertname="QuoinNewDeadLetters", queue="crashed"}', value: 1}
                  - {labels: '{alertname="QuoinNewDeadLetters", queue="failed"}', value: 1}
              - {expr: 'ALERTS{alertname="QuoinNewDeadLetters"}', eval_time: 35m, exp_samples: []}
        """);
    assertThat(promtool("", "test", "rules", file.toString())).contains("SUCCESS");
  }

  @Test
  @Tag("campaign")
  void prometheusParsesEveryDashboardQuery() throws Exception {
    List<String> rules =
        Pattern.compile("\"expr\": (\".*?[^\\\\]\")")
            .matcher(Files.readString(DASHBOARD).replace("$__rate_interval", "1m"))
            .results()
            .map(query -> "{record: query" + query.start() + ", expr: " + query.group(1) + "}")
            .toList();
    assertThat(rules).isNotEmpty();
    Path file = directory.resolve("queries.yml");
    Files.writeString(file, "groups: [{name: dashboard, rules: " + rules + "}]");
    promtool("", "check", "rules", file.toString());
  }

  @Test
  @Tag("integration")
  void nodeExportsTheMetricsThatAlertRulesAndDashboardUse(@TempDir Path backups) throws Exception {
    try (Node node = nodes.start("one", directory, "quoin.backup.to = \"" + backups + "\"");
        ClientTransport client = nodes.nodes.network.client();
        Connection connection = nodes.nodes.connect(client, node)) {
      assertThat(nodes.probe("one").isReady()).isTrue();
      assertThat(scrape("one").value("quoin_server_connections{node=\"one\"}")).isEqualTo(1);
      Nodes.call(connection, new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS));
      Nodes.call(connection, new Request.OpenSession(5));
      var all = new Request.OpenSnapshot.Part("k", KeyRange.all());
      Nodes.call(connection, new Request.OpenSnapshot(List.of(all), 3_600_000));
      // The JVM reports GC pause metrics only after the first pause.
      System.gc();
      Awaits.until(() -> scrape("one").names().contains("jvm_gc_pause_seconds_sum"));
      Scrape scrape = scrape("one");
      String puts = "quoin_server_requests_seconds_count{kind=\"put\",outcome=\"ok\"}";
      assertThat(scrape.value(puts)).isEqualTo(1);
      assertThat(scrape.value("quoin_server_sessions{node=\"one\"}")).isEqualTo(1);
      assertThat(scrape.value("quoin_server_snapshots{node=\"one\"}")).isEqualTo(1);
      assertThat(scrape.value("quoin_storage_entries{node=\"one\"}")).isPositive();
      assertThat(scrape.names())
          .containsAll(
              requiredMetrics().stream()
                  .filter(name -> !name.matches("quoin_(raft|cluster)_.*"))
                  .collect(Collectors.toSet()));
    }
    assertThat(nodes.probe("one").isReady()).isFalse();
  }

  /** Returns whether a node reports ready after waiting a minute for its cluster. */
  private static boolean isReadyAfterAMinute(Node node, boolean founds) {
    FakeClock clock = new FakeClock();
    ClusterReadiness readiness = new ClusterReadiness(node.cluster(), founds, clock);
    assertThat(readiness.isReady()).isFalse();
    clock.advance(Duration.ofMinutes(1));
    // Only the monotonic clock may count, so the wall time stays where it was.
    clock.shiftWallTime(Duration.ofMinutes(-1));
    return readiness.isReady();
  }

  @Test
  @Tag("integration")
  void clusterNodeIsReadyWhileItsClusterHasAQuorum() throws Exception {
    try (Node first = nodes.start("n1", directory, CLUSTER)) {
      assertThat(nodes.probe("n1").isReady()).isFalse();
      assertThat(isReadyAfterAMinute(first, false)).isFalse();
      assertThat(isReadyAfterAMinute(first, true)).isTrue();
      try (Node second = nodes.start("n2", directory, CLUSTER)) {
        try (Node _ = nodes.start("n3", directory, CLUSTER)) {
          for (String name : List.of("n1", "n2", "n3")) {
            Awaits.until(() -> nodes.probe(name).isReady());
          }
          Scrape scrape = scrape("n2");
          assertThat(scrape.names())
              .containsAll(
                  requiredMetrics().stream()
                      .filter(name -> !name.startsWith("jvm_gc_pause_"))
                      .filter(name -> !name.startsWith("quoin_backup_"))
                      .collect(Collectors.toSet()));
          assertThat(scrape.value("quoin_raft_leaderless{node=\"n2\"}")).isZero();
          String disk = "{node=\"n2\",resource=\"disk\"}";
          assertThat(scrape.value("quoin_cluster_resource_full" + disk)).isZero();
          assertThat(scrape.value("quoin_raft_replica_term{group=\"0\",pool=\"catalog\"}"))
              .isPositive();
        }
        assertThat(nodes.probe("n3").isReady()).isFalse();
        assertThat(nodes.probe("n2").isReady()).isTrue();
        try (Node again = nodes.start("n3", directory, CLUSTER)) {
          Awaits.until(() -> nodes.probe(again.name()).isReady());
        }
        assertThat(second.stop(Duration.ofSeconds(10))).isTrue();
      }
      Awaits.until(() -> !nodes.probe("n1").isReady());
    }
  }
}
