package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an application that upgrades Quoin but keeps the MicroRaft of an earlier release. */
@Tag("integration")
@Tag("compatibility")
final class ReleasedMicroRaftTest {
  /** The build copies this jar. */
  private static final String MICRORAFT = "target/released/microraft-0.7.jar";

  @TempDir Path directory;

  @Test
  void clusterNodeFailsToStartIfAnEarlierMicroRaftComesFirstOnTheClassPath() throws Exception {
    int port = FreePorts.next(2);
    String text =
        """
        quoin {
          node.name = n1
          cluster.founders.n1 = "localhost:%d"
          store { engine = mmap, data = "%s" }
          listeners.main.endpoint = "localhost:%d"
        }
        """
            .formatted(port, directory.resolve("data"), port + 1);
    Path config = Files.writeString(directory.resolve("node.conf"), text);
    Path output = directory.resolve("node.log");
    List<String> path = List.of(MICRORAFT, System.getProperty("java.class.path"));

    Process node = Release.run(path, OldNode.class, output, config.toString());
    try {
      node.getOutputStream().close();
      assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      node.destroyForcibly();
    }

    assertThat(Files.readString(output))
        .contains("needs MicroRaft 0.9, but found an earlier version", "microraft-0.7.jar");
    assertThat(node.exitValue()).isNotZero();
  }
}
