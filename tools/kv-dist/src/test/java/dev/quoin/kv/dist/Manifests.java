package dev.quoin.kv.dist;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.type.LogicalType;

/** Rendered manifests, read so that an unknown field, a repeated key or a wrong type fails. */
record Manifests(List<HasMetadata> objects) {
  static final Path DEPLOY = Path.of("../../deploy");
  static final Path CHART = DEPLOY.resolve("helm/quoin");

  private static final Map<String, Class<? extends HasMetadata>> KINDS =
      Map.of(
          "v1 ConfigMap",
          ConfigMap.class,
          "v1 Service",
          Service.class,
          "apps/v1 StatefulSet",
          StatefulSet.class,
          "batch/v1 Job",
          Job.class,
          "networking.k8s.io/v1 NetworkPolicy",
          NetworkPolicy.class,
          "policy/v1 PodDisruptionBudget",
          PodDisruptionBudget.class);

  private static final JsonMapper STRICT =
      JsonMapper.builder()
          .annotationIntrospector(new NoExtraFields())
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .build();

  /** The model classes would otherwise collect unknown fields in a map. */
  private static final class NoExtraFields extends JacksonAnnotationIntrospector {
    @Override
    public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
      return false;
    }
  }

  /**
   * Renders the release {@code db} in the namespace {@code shop}, and declines the secrets that the
   * values do not mention.
   */
  static Manifests render(Path directory, String values) throws IOException {
    Path chart = directory.resolve("chart");
    copyChart(chart, "{}");
    return render(chart, directory, declining(values));
  }

  static String declining(String values) {
    ObjectNode all =
        values.isEmpty() ? STRICT.createObjectNode() : (ObjectNode) yaml(values).get(0);
    if (!all.has("tls")) {
      all.putObject("tls").put("trustedNetwork", true);
    }
    if (!all.has("security")) {
      all.putObject("security").put("enabled", false);
    }
    return all.toString();
  }

  /** Renders a chart that is, or contains, a copy of ours. */
  static Manifests render(Path chart, Path directory, String values) throws IOException {
    Path file = Files.writeString(directory.resolve("values.yaml"), values);
    return parse(
        new Helm(chart)
            .template()
            .withName("db")
            .withNamespace("shop")
            .withValuesFile(file)
            .call());
  }

  /**
   * Copies the chart for helm-java. Hooks become ordinary objects, because it leaves them out of
   * its output. Lookups return the given YAML, because it would send them to the user's own
   * cluster.
   */
  static void copyChart(Path copy, String existing) throws IOException {
    try (Stream<Path> files = Files.walk(CHART)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = copy.resolve(CHART.relativize(file));
        Files.createDirectories(target.getParent());
        Files.writeString(
            target,
            Files.readString(file)
                .replace("helm.sh/hook:", "hook:")
                .replaceAll("\\blookup \"[^})]*", "fromYaml \"" + existing + "\" "));
      }
    }
  }

  static Manifests parse(String text) {
    List<HasMetadata> objects = new ArrayList<>();
    for (JsonNode tree : yaml(text)) {
      String kind = tree.get("apiVersion").asString() + " " + tree.get("kind").asString();
      objects.add(STRICT.treeToValue(tree, Objects.requireNonNull(KINDS.get(kind), kind)));
    }
    return new Manifests(objects);
  }

  static List<JsonNode> yaml(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    List<JsonNode> documents = new ArrayList<>();
    new Yaml(options)
        .loadAll(text)
        .forEach(document -> documents.add(STRICT.valueToTree(document)));
    return documents;
  }

  <T> T get(Class<T> kind, String name) {
    return objects.stream()
        .filter(object -> kind.isInstance(object) && object.getMetadata().getName().equals(name))
        .map(kind::cast)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + kind.getSimpleName() + " " + name));
  }

  String config() {
    return get(ConfigMap.class, "db").getData().get("quoin.conf");
  }

  StatefulSet nodes() {
    return get(StatefulSet.class, "db");
  }

  PodSpec pod() {
    return nodes().getSpec().getTemplate().getSpec();
  }

  Container container() {
    return pod().getContainers().get(0);
  }
}
