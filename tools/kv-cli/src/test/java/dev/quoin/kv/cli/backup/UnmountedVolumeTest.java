package dev.quoin.kv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
final class UnmountedVolumeTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeThatRestartsWithoutItsBackupVolumeReportsThatUntilItIsMounted(
      boolean isCluster, @TempDir Path directory) throws Exception {
    Path volume = directory.resolve("volume");
    String text =
        """
        quoin.store.data = "%s"
        quoin.listeners.main.endpoint = "127.0.0.1:0"
        quoin.backup { to = "%s", log.interval = 1s }
        """
            .formatted(directory.resolve("data"), volume);
    if (isCluster) {
      text +=
          "quoin { node.name = n1, cluster.founders.n1 = \"127.0.0.1:%s\" }"
              .formatted(FreePorts.next(1));
    }
    NodeSettings settings = NodeSettings.parse(text, "test", Map.of());
    try (Node node = Node.builder().settings(settings).start()) {
      Awaits.until(() -> isHealthy(node));
    }
    Path away = Files.move(volume, directory.resolve("away"));

    try (Node node = Node.builder().settings(settings).start()) {
      Awaits.until(() -> node.facts().getOrDefault("backup_problem", "").contains("disappeared"));
      assertThat(volume).doesNotExist();

      Files.move(away, volume);
      Awaits.until(() -> isHealthy(node));
    }
  }

  private static boolean isHealthy(Node node) {
    Map<String, String> facts = node.facts();
    return facts.containsKey("backup_latest") && !facts.containsKey("backup_problem");
  }
}
