package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.SecurityConfig;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rendered manifests and the value validation of the Helm chart. */
@Tag("campaign")
class ChartTest {
  private static final String EVERYTHING =
      """
      image: {tag: "1", pullSecrets: [{name: pull}]}
      storage: {className: fast}
      tls: {secret: certs}
      security:
        secret: passwords
        roles: {clerk: ["read:*"]}
        users: {ann: [clerk]}
        tokens: {issuer: us, jwks: {kubernetes: true}}
      serviceAccountName: quoin
      extraVolumes: [{name: audit, emptyDir: {}}]
      extraVolumeMounts: [{name: audit, mountPath: /audit}]
      networkPolicy: {enabled: true}
      zones: {enabled: true}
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
  void helmChartPassesStrictLint() throws IOException {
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
  void manifestParserRejectsUnknownFieldsDuplicatesAndWrongTypes(String spec, String message) {
    assertThatThrownBy(() -> Manifests.parse("{apiVersion: v1, kind: Service, spec: " + spec + "}"))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", EVERYTHING})
  void renderedSelectorsPortsAndVolumesAreConsistent(String values) throws IOException {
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

    var antiAffinity = chart.pod().getAffinity().getPodAntiAffinity();
    var term =
        values.isEmpty()
            ? antiAffinity.getRequiredDuringSchedulingIgnoredDuringExecution().get(0)
            : antiAffinity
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
  void authenticationAndPeerTlsAreOffOnlyIfDeclined() throws IOException {
    String trusted = "QUOIN_CLUSTER_PEER_TRUSTED_NETWORK";
    Manifests declined = render("{security: {enabled: false}, tls: {trustedNetwork: true}}");
    assertThat(declined.config()).contains("security.enabled = false");
    assertThat(variables(declined).get(trusted).getValue()).isEqualTo("true");

    // An upgrade with --reuse-values from a chart that lacks the two values.
    Manifests secured =
        render("{security: {enabled: null, secret: s}, tls: {trustedNetwork: null, secret: t}}");
    assertThat(secured.config()).contains("security.enabled = true");
    assertThat(variables(secured)).doesNotContainKey(trusted);
  }

  @Test
  void firstThreePodsAreTheFoundingClusterMembers() throws IOException {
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
  void existingStatefulSetKeepsItsVolumeSize() throws IOException {
    String larger = "storage: {size: 50Gi}";
    assertThat(render(larger)).isNotEqualTo(render(""));

    Path chart = directory.resolve("installed");
    Manifests.copyChart(
        chart, "spec: {volumeClaimTemplates: [{spec: {resources: {requests: {storage: 10Gi}}}}]}");

    assertThat(Manifests.render(chart, directory, Manifests.declining(larger)))
        .isEqualTo(render(""));
  }

  @Test
  void helmMaintenanceModeRendersIdlePodsWithoutProbesOrJobs() throws IOException {
    Manifests chart = render(EVERYTHING + "maintenance: true");
    assertThat(chart.container().getCommand()).startsWith("sh");
    assertThat(chart.container().getLivenessProbe()).isNull();
    assertThat(chart.objects()).doesNotHaveAnyElementsOfTypes(Job.class);
  }

  @Test
  void helmChartSetsTheServiceAccountAndLabelsOnAllPodsButLeavesSelectorsUnchanged()
      throws IOException {
    Manifests chart = render(EVERYTHING + "podLabels: {team: shop, tier: 1, mesh: true}");
    var nodes = chart.nodes().getSpec();
    for (var pod :
        List.of(nodes.getTemplate(), chart.get(Job.class, "db-users").getSpec().getTemplate())) {
      assertThat(pod.getMetadata().getLabels())
          .containsAllEntriesOf(Map.of("team", "shop", "tier", "1", "mesh", "true"));
      assertThat(pod.getSpec().getServiceAccountName()).isEqualTo("quoin");
      assertThat(pod.getSpec().getAutomountServiceAccountToken()).isFalse();
    }
    // Kubernetes rejects an upgrade that changes these.
    assertThat(nodes.getServiceName()).isEqualTo("db-nodes");
    assertThat(nodes.getSelector().getMatchLabels())
        .isEqualTo(
            Map.of(
                "app.kubernetes.io/name", "quoin",
                "app.kubernetes.io/instance", "db",
                "app.kubernetes.io/component", "node"));
  }

  /** This is what {@code helm upgrade --reuse-values} does to values that a release lacks. */
  @Test
  void helmChartUsesDefaultsForValuesMissingFromAnOlderValuesFile() throws IOException {
    Manifests chart =
        render(
            """
            {fullnameOverride: null, extraVolumes: null, extraVolumeMounts: null, podLabels: null,
             serviceAccountName: null, networkPolicy: null, zones: null, security: {enabled: false, tokens: null},
             backup: {s3: {sdk: null, instanceRole: null}}}
            """);
    assertThat(chart).isEqualTo(render(""));
  }

  @Test
  void networkPolicyOpensThePeerPortOnlyToNodes() throws IOException {
    assertThat(render("").objects()).doesNotHaveAnyElementsOfTypes(NetworkPolicy.class);
    Manifests chart = render("networkPolicy: {enabled: true}");
    var policy = chart.get(NetworkPolicy.class, "db").getSpec();
    var nodes = chart.nodes().getSpec().getSelector();
    assertThat(policy.getPodSelector()).isEqualTo(nodes);
    assertThat(policy.getPolicyTypes()).containsExactly("Ingress");
    assertThat(policy.getIngress()).hasSize(2);
    var peers = policy.getIngress().get(0);
    assertThat(peers.getPorts())
        .extracting(port -> port.getPort().getIntVal())
        .containsExactly(7500);
    assertThat(peers.getFrom()).containsExactly(new NetworkPolicyPeer(null, null, nodes));
    var clients = policy.getIngress().get(1);
    assertThat(clients.getFrom()).isEmpty();
    assertThat(clients.getPorts())
        .extracting(port -> port.getPort().getIntVal())
        .isEqualTo(
            chart.get(Service.class, "db").getSpec().getPorts().stream()
                .map(ServicePort::getPort)
                .toList());
  }

  @Test
  void restrictiveNetworkPolicyStillAdmitsTheUserSetupJob() throws IOException {
    Manifests chart =
        render(
            """
            security: {secret: passwords, users: {ann: []}}
            networkPolicy: {enabled: true, clients: [{podSelector: {matchLabels: {app: cart}}}]}
            """);
    var from = chart.get(NetworkPolicy.class, "db").getSpec().getIngress().get(1).getFrom();
    assertThat(from).hasSize(2);
    assertThat(chart.get(Job.class, "db-users").getSpec().getTemplate().getMetadata().getLabels())
        .containsAllEntriesOf(from.get(0).getPodSelector().getMatchLabels());
    assertThat(from.get(1).getPodSelector().getMatchLabels()).isEqualTo(Map.of("app", "cart"));
  }

  @ParameterizedTest
  @CsvSource({"true, DoNotSchedule", "false, ScheduleAnyway"})
  void podGetsItsZoneFromTheTopologyLabel(boolean required, String action) throws IOException {
    assertThat(render("").config()).doesNotContain("zone");
    Manifests chart = render("zones: {enabled: true, required: " + required + "}");
    assertThat(chart.config()).contains("\n  node.zone = ${POD_ZONE}\n");
    assertThat(variables(chart).get("POD_ZONE").getValueFrom().getFieldRef().getFieldPath())
        .isEqualTo("metadata.labels['topology.kubernetes.io/zone']");
    var spread = chart.pod().getTopologySpreadConstraints().get(0);
    assertThat(spread.getTopologyKey()).isEqualTo("topology.kubernetes.io/zone");
    assertThat(spread.getWhenUnsatisfiable()).isEqualTo(action);
    assertThat(spread.getLabelSelector()).isEqualTo(chart.nodes().getSpec().getSelector());
  }

  @Test
  void addingAPodToTheHelmZoneListDoesNotRestartExistingPods() throws IOException {
    Manifests chart = render("zones: {enabled: true, byPod: [eu-1a, eu-1b, \"3\"]}");
    assertThat(chart.config()).doesNotContain("zone");
    assertThat(chart.get(ConfigMap.class, "db").getData())
        .containsAllEntriesOf(Map.of("zone-db-0", "eu-1a", "zone-db-1", "eu-1b", "zone-db-2", "3"));
    // Kubernetes expands only the variables that come earlier.
    assertThat(chart.container().getEnv())
        .extracting(EnvVar::getName)
        .containsSubsequence("POD_NAME", "QUOIN_NODE_ZONE_FILE");
    assertThat(variables(chart).get("QUOIN_NODE_ZONE_FILE").getValue())
        .isEqualTo("/etc/quoin/zone-$(POD_NAME)");
    Manifests larger =
        render("{replicas: 4, zones: {enabled: true, byPod: [eu-1a, eu-1b, \"3\", eu-1a]}}");
    assertThat(larger.nodes().getSpec().getTemplate())
        .isEqualTo(chart.nodes().getSpec().getTemplate());
  }

  @ParameterizedTest
  @ValueSource(strings = {"configMap", "secret"})
  void jwksIsMountedFromAConfigMapOrSecret(String kind) throws IOException {
    Manifests chart = renderTokens("jwks: {" + kind + ": keys}");
    assertThat(tokens(chart).keys()).hasToString("/secrets/jwks/jwks.json");
    assertThat(chart.container().getVolumeMounts())
        .last()
        .extracting(VolumeMount::getMountPath)
        .isEqualTo("/secrets/jwks");
    var volume = chart.pod().getVolumes().getLast();
    assertThat(
            kind.equals("secret")
                ? volume.getSecret().getSecretName()
                : volume.getConfigMap().getName())
        .isEqualTo("keys");
  }

  @Test
  void jwksUrlAndTokenValuesReachTheNodeConfiguration() throws IOException {
    var tokens =
        tokens(
            renderTokens(
                """
                audience: db, rolesClaim: groups, subjects: {"ann@example.com": [clerk], "a${b}": []},
                jwks: {url: "https://login.example/keys?a=1&b=2", ca: /ca/ca.crt}
                """));
    assertThat(List.of(tokens.issuer(), tokens.audience(), tokens.roles()))
        .containsExactly("us", "db", "groups");
    assertThat(tokens.subjects())
        .isEqualTo(Map.of("ann@example.com", List.of("clerk"), "a${b}", List.of()));
    assertThat(tokens.jwks().url()).hasToString("https://login.example/keys?a=1&b=2");
    assertThat(tokens.jwks().ca()).hasToString("/ca/ca.crt");
    assertThat(tokens.jwks().bearerFile()).isNull();
  }

  @Test
  void awsSdkGetsNoStaticKeysAndInstanceRoleIsOptIn() throws IOException {
    String values =
        "backup: {to: \"s3://bucket\", s3: {sdk: true, region: eu-west-1, instanceRole: %s}}";
    Map<String, EnvVar> variables = variables(render(values.formatted(false)));
    assertThat(variables).doesNotContainKey("AWS_ACCESS_KEY_ID_FILE");
    assertThat(List.of("KV_S3_CREDENTIALS", "AWS_REGION", "AWS_EC2_METADATA_DISABLED"))
        .extracting(name -> variables.get(name).getValue())
        .containsExactly("sdk", "eu-west-1", "true");
    assertThat(variables(render(values.formatted(true))))
        .doesNotContainKey("AWS_EC2_METADATA_DISABLED");
  }

  private Manifests renderTokens(String values) throws IOException {
    return render("{security: {secret: s, tokens: {issuer: us, " + values + "}}}");
  }

  private static SecurityConfig.Tokens tokens(Manifests chart) {
    return NodeConfig.parse(chart.config(), "quoin.conf", Map.of("POD_NAME", "db-0"))
        .security()
        .tokens();
  }

  private static Map<String, EnvVar> variables(Manifests chart) {
    return chart.container().getEnv().stream()
        .collect(Collectors.toMap(EnvVar::getName, each -> each));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "replicas: 2 | at least the 3 founders",
        "security: {secret: \"\"} | or set security.enabled=false",
        "security: {enabled: null} | or set security.enabled=false",
        "security: {enabled: false, secret: s} | security.enabled is false",
        "tls: {secret: \"\"} | or set tls.trustedNetwork=true",
        "tls: {trustedNetwork: null} | or set tls.trustedNetwork=true",
        "replicaCount: 5 | replicaCount",
        "security: {users: {ann: []}} | security.secret is empty",
        "security: {secret: s, users: {admin: []}} | always exist",
        "backup: {to: /backups/db} | all nodes share",
        "backup: {to: /data/db, claim: c} | below /backups",
        "backup: {to: \"s3://bucket\"} | backup.s3.secret is empty",
        "backup: {s3: {secret: s, sdk: true}} | set only one of them",
        "fullnameOverride: My.Db | lowercase letters",
        "podLabels: {app.kubernetes.io/name: x} | podLabels must not contain",
        "podLabels: {topology.kubernetes.io/zone: a} | podLabels must not contain",
        "extraVolumes: [{name: data}] | choose another",
        "zones: {byPod: [a, b, c]} | zones.enabled is false",
        "zones: {enabled: true, byPod: [a, b]} | one for each of the 3 replicas",
        "security: {tokens: {issuer: i, jwks: {kubernetes: true}}} | security.secret is empty",
        "security: {secret: s, tokens: {jwks: {kubernetes: true}}} | issuer is empty",
        "security: {secret: s, tokens: {issuer: i}} | exactly one of",
        "security: {secret: s, tokens: {issuer: i, jwks: {secret: a, configMap: b}}} | exactly one of",
        "security: {secret: s, tokens: {issuer: i, jwks: {secret: a, ca: /ca}}} | only to a URL",
        "security: {secret: s, tokens: {issuer: i, jwks: {url: \"http://login.example\"}}} | https://"
      })
  void helmChartRejectsInvalidValues(String values, String message) {
    assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
  }
}
