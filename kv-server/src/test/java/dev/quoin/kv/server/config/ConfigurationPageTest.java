package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@code reference.conf} describes every setting, and that the manual matches it. */
class ConfigurationPageTest {
  /** A row of the table "Settings". */
  private static final Pattern BLOCK = Pattern.compile("(?m)^\\| `quoin\\.([a-z]+)` \\| .+ \\|$");

  private static final Pattern NAME = Pattern.compile("`(quoin\\.[a-z.-]+)`");

  /** A row of the table "Client limits". */
  private static final Pattern LIMIT = Pattern.compile("\\| .+ \\| `(quoin\\..+)` \\|");

  private static Path page() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("docs/reference/configuration.md"))) {
      here = here.getParent();
    }
    return here.resolve("docs/reference/configuration.md");
  }

  private static Map<String, ConfigValue> settings() {
    Map<String, ConfigValue> settings = new TreeMap<>();
    collect("quoin", Layers.reference().getObject("quoin"), settings);
    return settings;
  }

  private static void collect(String path, ConfigObject block, Map<String, ConfigValue> settings) {
    block.forEach((name, value) -> {
      String at = path + "." + name;
      if (value instanceof ConfigObject inner && !inner.isEmpty()) {
        collect(at, inner, settings);
      } else {
        settings.put(at, value);
      }
    });
  }

  @Test
  void everySettingIsDescribedInTheReferenceConfig() {
    assertThat(settings())
        .hasSizeGreaterThan(20)
        .allSatisfy((path, value) ->
            assertThat(String.join(" ", value.origin().comments()).strip())
                .as("description of %s", path)
                .hasSizeGreaterThan(10));
  }

  @Test
  void pageListsEveryBlockAndLinksToTheReferenceConfig() throws IOException {
    String text = Files.readString(page());
    assertThat(BLOCK.matcher(text).results().map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(Layers.reference().getObject("quoin").keySet());
    assertThat(text).contains("/dev/quoin/kv/server/config/reference.conf)");
  }

  @Test
  void pageNamesOnlyExistingSettings() throws IOException {
    assertThat(NAME.matcher(Files.readString(page())).results().map(name -> name.group(1)))
        .isNotEmpty()
        .allMatch(Layers.reference()::hasPath);
  }

  @Test
  void documentedLimitsNameExistingSettings() throws IOException {
    assertThat(LIMIT.matcher(Files.readString(page())).results().map(row -> row.group(1)))
        .hasSizeGreaterThan(10)
        .isSubsetOf(settings().keySet());
  }

  @Test
  void everySettingInTheReferenceConfigIsKnownToTheParser() {
    // Parsing would reject a setting that the code never reads as unknown.
    assertThat(NodeConfig.parse("", "none", Map.of()).name()).isNotEmpty();
  }

  @Test
  void everySettingHasADistinctEnvironmentVariable() {
    List<String> paths = List.copyOf(settings().keySet());
    assertThat(paths.stream().map(Variables::of).collect(Collectors.toSet())).hasSameSizeAs(paths);
    assertThat(Variables.of("quoin.dispatch.queue-delay")).isEqualTo("QUOIN_DISPATCH_QUEUE_DELAY");
  }

  @Test
  void documentedConfigurationExamplesParse(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("common.conf"), "");
    List<NodeConfig> examples = new ArrayList<>();
    Matcher blocks =
        Pattern.compile("```hocon\\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(page()));
    while (blocks.find()) {
      Path file = Files.writeString(directory.resolve("node.conf"), blocks.group(1));
      examples.add(NodeConfig.read(file, Map.of()));
    }
    assertThat(examples).hasSize(3);
    assertThat(examples.get(0).listeners()).hasSize(3);
    ClusterConfig cluster = examples.get(2).cluster();
    assertThat(cluster).isNotNull();
    assertThat(cluster.founders()).containsOnlyKeys("n1", "n2", "n3");
  }

  @Test
  void referenceConfigurationHasExactlyTheKnownTopLevelSections() {
    Config reference = Layers.reference();
    assertThat(reference.getObject("quoin").keySet())
        .containsExactlyInAnyOrder(
            "node",
            "cluster",
            "store",
            "sessions",
            "listeners",
            "dispatch",
            "backup",
            "limits",
            "security",
            "logging",
            "shutdown");
  }
}
