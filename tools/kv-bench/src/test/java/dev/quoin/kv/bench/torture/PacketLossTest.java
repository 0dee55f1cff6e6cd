package dev.quoin.kv.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("campaign")
@Timeout(300)
final class PacketLossTest {
  @Test
  void clusterHasNoConsistencyViolationUnderPacketLoss(@TempDir Path directory) throws Exception {
    String probe =
        String.join(" ", Namespaces.isolated())
            + " sh -c 'ip link add br0 type bridge && nft add table ip t && nsenter --version'";
    assumeTrue(
        new ProcessBuilder("sh", "-c", probe).start().waitFor() == 0, "no network namespaces");
    List<String> command = new ArrayList<>(LocalCluster.java("128m"));
    command.addAll(
        List.of(
            "torture",
            "--namespaces",
            "--minutes",
            "0.15",
            "--heap",
            "256m",
            "--data",
            directory.toString()));
    Process torture = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(torture.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(torture.waitFor()).as(output).isZero();
      assertThat(output)
          .containsPattern("flapping \\(n\\d\\): [1-9]\\d* checked calls")
          .contains("no violation");
    } finally {
      torture.destroy();
    }
  }
}
