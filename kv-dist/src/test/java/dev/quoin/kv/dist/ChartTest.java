package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import dev.quoin.kv.server.config.NodeConfig;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Helm chart renders, and what it refuses. */
@Tag("campaign")
class ChartTest {
  private static final String EVERYTHING =
      """
      image: {tag: "1", pullSecrets: [{name: pull}]}
      storage: {className: fast}
      tls: {secret: certs}
      security: {secret: passwords, roles: {clerk: ["read:*"]}, users: {ann: [clerk]}}
      backup: {to: "s3://bucket/db", claim: shared, s3: {secret: keys, sessionToken: true}}
      env: [{name: TZ, value: UTC}]
      antiAffinity: {required: false}
      nodeSelector: {disk: ssd}
      tolerations: [{key: storage, operator: Exists}]
      podAnnotations: {prometheus.io/port: 7403}
      """;

  @TempDir Path directory;

  private Manifests render(String values) throws IOException {
    return Manifests.render(directory, values);
  }

  @Test
  void passesStrictLint() throws IOException {
    LintResult lint = new Helm(Manifests.CHART).lint().strict().call();
    assertThat(lint.isFailed()).as("%s", lint.getMessages()).isFalse();
    assertThat(render("").container().getImage()).isEqualTo("quoin:" + Distribution.VERSION);
  }

  @ParameterizedTest
  @CsvSource({
    "'{clusterIp: None}', clusterIp",
    "'{type: a, type: b}', duplicate",
    "'{type: 1}', coerce"
  })
  void theReaderIsStrict(String spec, String message) {
    assertThatThrownBy(() -> Manifests.parse("{apiVersion: v1, kind: Service, spec: " + spec + "}"))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", EVERYTHING})
  void theObjectsFitTogether(String values) throws IOException {
    Manifests chart = render(values);
    var nodes = chart.nodes().getSpec();
    Map<String, String> labels = nodes.getTemplate().getMetadata().getLabels();
    assertThat(nodes.getSelector().getMatchLabels()).isEqualTo(labels);
    assertThat(nodes.getPodManagementPolicy()).isEqualTo("Parallel");

    var headless = chart.get(Service.class, nodes.getServiceName()).getSpec();
    assertThat(headless.getClusterIP()).isEqualTo("None");
    assertThat(headless.getPublishNotReadyAddresses()).isTrue();
    for (var service : List.of(headless, chart.get(Service.class, "db").getSpec())) {
      assertThat(service.getSelector()).isEqualTo(labels);
      assertThat(service.getPorts())
          .extracting(port -> port.getTargetPort().getStrVal() + port.getPort())
          .isSubsetOf(
              chart.container().getPorts().stream()
                  .map(port -> port.getName() + port.getContainerPort())
                  .toList());
    }

    var budget = chart.get(PodDisruptionBudget.class, "db").getSpec();
    assertThat(budget.getSelector().getMatchLabels()).isEqualTo(labels);
    assertThat(budget.getMaxUnavailable().getIntVal()).isEqualTo(1);

    var apart = chart.pod().getAffinity().getPodAntiAffinity();
    var term =
        values.isEmpty()
            ? apart.getRequiredDuringSchedulingIgnoredDuringExecution().get(0)
            : apart
                .getPreferredDuringSchedulingIgnoredDuringExecution()
                .get(0)
                .getPodAffinityTerm();
    assertThat(term.getLabelSelector().getMatchLabels()).isEqualTo(labels);

    List<String> volumes = new ArrayList<>();
    chart.pod().getVolumes().forEach(volume -> volumes.add(volume.getName()));
    nodes.getVolumeClaimTemplates().forEach(claim -> volumes.add(claim.getMetadata().getName()));
    assertThat(chart.container().getVolumeMounts())
        .extracting(VolumeMount::getName)
        .containsExactlyInAnyOrderElementsOf(volumes);
    assertThat(Manifests.DEPLOY.resolve("Dockerfile"))
        .content()
        .contains("USER " + chart.pod().getSecurityContext().getRunAsUser() + ":");
  }

  @Test
  void theFirstThreePodsAreTheFounders() throws IOException {
    String text = render("replicas: 5").get(ConfigMap.class, "db").getData().get("quoin.conf");
    var cluster = NodeConfig.parse(text, "quoin.conf", Map.of("POD_NAME", "db-4")).cluster();
    String domain = ".db-nodes.shop.svc.cluster.local:7500";
    assertThat(cluster.founders())
        .containsOnlyKeys("db-0", "db-1", "db-2")
        .allSatisfy((name, endpoint) -> assertThat(endpoint).hasToString(name + domain));
    assertThat(cluster.peer()).hasToString("db-4" + domain);
  }

  @Test
  void aNewConfigurationRestartsPodsButScalingDoesNot() throws IOException {
    var before = render("").nodes().getSpec().getTemplate();
    assertThat(render("replicas: 5").nodes().getSpec().getTemplate()).isEqualTo(before);
    assertThat(render("config: quoin.limits.requests = 9").nodes().getSpec().getTemplate())
        .isNotEqualTo(before);
  }

  @Test
  void maintenanceRunsNoNodeNoProbeAndNoJob() throws IOException {
    Manifests chart = render(EVERYTHING + "maintenance: true");
    assertThat(chart.container().getCommand()).startsWith("sh");
    assertThat(chart.container().getLivenessProbe()).isNull();
    assertThat(chart.objects()).doesNotHaveAnyElementsOfTypes(Job.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "replicas: 2 | at least the 3 founders",
        "replicaCount: 5 | replicaCount",
        "security: {users: {ann: []}} | security.secret is empty",
        "security: {secret: s, users: {admin: []}} | always exist",
        "backup: {to: /backups/db} | all nodes share",
        "backup: {to: /data/db, claim: c} | below /backups",
        "backup: {to: \"s3://bucket\"} | backup.s3.secret is empty"
      })
  void refusesValuesThatCannotWork(String values, String message) {
    assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
  }
}
