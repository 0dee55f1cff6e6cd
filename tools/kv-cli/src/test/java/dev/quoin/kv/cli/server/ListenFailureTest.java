package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node that cannot listen must not exit with 2, after which systemd does not restart it. */
@Tag("integration")
final class ListenFailureTest {
  @TempDir Path directory;

  static List<String> listeners() {
    return List.of(
        "listeners.main.endpoint = @",
        "listeners.main { transport = grpc, endpoint = @ }",
        "listeners.main { transport = http, endpoint = @ }",
        "listeners.main.endpoint = \"localhost:0\", cluster.founders.node-1 = @");
  }

  private Answer start(String listener, String endpoint) throws IOException {
    String settings =
        "quoin { store.data = \"%s\", %s }"
            .formatted(directory.resolve("data"), listener.replace("@", '"' + endpoint + '"'));
    Path config = Files.writeString(directory.resolve("node.conf"), settings);
    return new CommandLineFixture().run("server", "--config", config);
  }

  @ParameterizedTest
  @MethodSource("listeners")
  void portInUseIsReportedWithAdvice(String listener) throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Answer server = start(listener, "localhost:" + other.getLocalPort());
      assertThat(server.err()).contains("choose another port");
      assertThat(server.code()).isEqualTo(3);
    }
  }
}
