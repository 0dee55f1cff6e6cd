package dev.quoin.kv.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.dev.LocalNodes;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class UpgradeCommandTest {
  @TempDir Path directory;

  @Test
  void finishIsRefusedWhileANodeIsDown() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, Map.of())) {
      nodes.stop(2);

      Answer answer =
          new CommandLineFixture().run("upgrade", "finish", "--endpoints", nodes.endpoints());

      assertThat(answer.code()).isEqualTo(1);
      assertThat(answer.err()).contains("node n3 does not answer");
    }
  }
}
