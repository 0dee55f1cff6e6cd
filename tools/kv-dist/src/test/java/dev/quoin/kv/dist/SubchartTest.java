package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.server.config.NodeConfig;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart as a dependency of an application's chart, in the release {@code db}. */
@Tag("campaign")
class SubchartTest {
  private static final String EVERY_OBJECT =
      "{enabled: true, tls: {secret: t}, security: {secret: s, users: {ann: []}}, networkPolicy: {enabled: true}}";

  @TempDir Path directory;

  /** Creates the parent chart, with one dependency for each alias. An empty one means no alias. */
  private Path parent(String... aliases) throws IOException {
    Path parent = directory.resolve("app");
    Manifests.copyChart(parent.resolve("charts/quoin"), "{}");
    StringBuilder chart =
        new StringBuilder(
            "apiVersion: v2\nname: app\nversion: 1.0.0\nappVersion: \"9\"\ndependencies:\n");
    for (String alias : aliases) {
      chart.append(
          "- {name: quoin, version: \"*\", alias: \"%s\", condition: %s.enabled}\n"
              .formatted(alias, alias.isEmpty() ? "quoin" : alias));
    }
    Files.writeString(parent.resolve("Chart.yaml"), chart);
    Files.createDirectories(parent.resolve("templates"));
    return parent;
  }

  @Test
  void subchartObjectNamesDoNotCollideWithTheParentRelease() throws IOException {
    Path parent = parent("");
    Files.writeString(
        parent.resolve("templates/settings.yaml"),
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: {{ .Release.Name }}}
        data: {store: {{ include "quoin.endpoint" .Subcharts.quoin | quote }}}
        """);
    Manifests chart =
        Manifests.render(
            parent,
            directory,
            "{global: {imageRegistry: r, fullnameOverride: x}, quoin: " + EVERY_OBJECT + "}");
    assertThat(chart.objects())
        .extracting(each -> each.getMetadata().getName())
        .containsOnly("db", "db-quoin", "db-quoin-nodes", "db-quoin-users")
        .containsOnlyOnce("db");
    assertThat(chart.get(ConfigMap.class, "db").getData())
        .containsEntry("store", "db-quoin.shop.svc.cluster.local:7400");
    var pod = chart.get(StatefulSet.class, "db-quoin").getSpec().getTemplate().getSpec();
    assertThat(pod.getContainers().get(0).getImage()).isEqualTo("quoin:" + Distribution.VERSION);
  }

  @Test
  void subchartAliasesRenderSeparateClusters() throws IOException {
    Manifests chart =
        Manifests.render(
            parent("carts", "User_Data", "off_duty"),
            directory,
            "{carts: %1$s, User_Data: %1$s, off_duty: {enabled: false}}".formatted(EVERY_OBJECT));
    assertThat(chart.objects())
        .extracting(each -> each.getKind() + " " + each.getMetadata().getName())
        .hasSize(14)
        .doesNotHaveDuplicates();
    for (String name : List.of("db-carts", "db-user-data")) {
      var nodes = chart.get(StatefulSet.class, name).getSpec();
      assertThat(chart.get(Service.class, nodes.getServiceName()).getSpec().getSelector())
          .isEqualTo(nodes.getTemplate().getMetadata().getLabels())
          .containsEntry("app.kubernetes.io/instance", name);
      assertThat(nodes.getTemplate().getSpec().getVolumes().get(1).getConfigMap().getName())
          .isEqualTo(name);
      String text = chart.get(ConfigMap.class, name).getData().get("quoin.conf");
      var cluster = NodeConfig.parse(text, "quoin.conf", Map.of("POD_NAME", name + "-0")).cluster();
      assertThat(cluster.founders().get(name + "-0"))
          .isEqualTo(cluster.peer())
          .hasToString("%1$s-0.%1$s-nodes.shop.svc.cluster.local:7500".formatted(name));
      var job = chart.get(Job.class, name + "-users").getSpec().getTemplate().getSpec();
      assertThat(job.getContainers().get(0).getCommand().get(2))
          .contains("--endpoints " + name + ".shop.");
    }
  }

  @Test
  void helmSubchartRefusesToRenameExistingNodesAndAsksForANameOverride() throws IOException {
    Path parent = parent("");
    Manifests.copyChart(
        parent.resolve("charts/quoin"), "metadata: {labels: {app.kubernetes.io/name: quoin}}");
    assertThatThrownBy(() -> Manifests.render(parent, directory, ""))
        .hasMessageContaining("set quoin.fullnameOverride to db to keep the nodes");
    String values = "quoin: " + Manifests.declining("fullnameOverride: db");
    assertThat(Manifests.render(parent, directory, values))
        .isEqualTo(Manifests.render(directory, ""));
  }
}
