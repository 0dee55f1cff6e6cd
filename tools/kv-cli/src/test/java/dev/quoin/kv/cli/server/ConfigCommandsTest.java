package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv server --check} and {@code kv config}. */
class ConfigCommandsTest {
  private final CommandLineFixture kv = new CommandLineFixture();

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void configCheckOpensNeitherStoreNorPort(String engine) throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String settings =
          "store.engine = %s, listeners.main.endpoint = \"127.0.0.1:%d\""
              .formatted(engine, taken.getLocalPort());
      Answer answer = check(settings);
      assertThat(answer.code()).as(answer.err()).isZero();
      assertThat(answer.out()).startsWith("OK");
      assertThat(check(settings + ", store.settings.speed = 11").err()).contains("speed");
      assertThat(directory.resolve("data")).doesNotExist();
    }
  }

  @Test
  void configCheckReportsEveryProblemAtOnce() throws IOException {
    Files.createFile(directory.resolve("data"));
    Answer answer =
        check(
            """
            store.engine = paper
            listeners { a.transport = pigeon, b.tls { certificate = b.pem, key = b.key } }
            cluster.founders.node-1 = "127.0.0.1:1"
            cluster.peer.tls { certificate = peer.pem, key = peer.key, ca = peer.ca }
            security { enabled = true, tokens.keys = tokens.pem }
            """);
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err())
        .contains(
            "paper", "is a file", "pigeon", "b.pem", "is also used by", "peer.pem", "tokens.pem");
  }

  @Test
  void configCheckRejectsAKeyLimitThatTheEngineCannotHold() throws IOException {
    assertThat(check("store { engine = mmap, key-limit = 1KiB }").code()).isZero();

    Answer answer = check("store { engine = lmdb, key-limit = 1KiB }");

    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err()).contains("engine lmdb holds keys of at most 480 bytes");
  }

  @Test
  void configCheckDetectsDataOfAnotherEngine() throws IOException {
    assertThat(kv.run("put", "a", "1", "--data", directory.resolve("data")).code()).isZero();
    assertThat(check("store.engine = lmdb").err()).contains("is lmdb, but the data in");
  }

  @Test
  void configCheckRejectsAuthWithoutUsersAndABackupScheduleWithoutADestination()
      throws IOException {
    assertThat(check("security.enabled = true").err()).contains("no users who could log in");
    assertThat(check("security { enabled = true, administrator.password = sesame }").code())
        .isZero();
    assertThat(check("backup.schedule = \"@daily\"").err()).contains("backup.to");
  }

  @Test
  @Tag("integration")
  void configCheckRejectsAClientCertificateForPeerTls() throws IOException {
    Path certs = directory.resolve("certs");
    assertThat(kv.run("certs", "create", "--dir", certs).code()).isZero();
    assertThat(kv.run("certs", "client", "alice", "--dir", certs).code()).isZero();
    String settings =
        """
        cluster.founders.node-1 = "localhost:7402"
        cluster.peer.tls { certificate = "%1$s/%2$s.pem", key = "%1$s/%2$s.key", ca = "%1$s/ca.pem" }
        """;
    assertThat(check(settings.formatted(certs, "node")).code()).isZero();
    assertThat(check(settings.formatted(certs, "alice")).err())
        .contains("other nodes would reject the certificate");
  }

  @Test
  void listenerInTheConfigFileOverridesTheDefaultEndpointFromTheEnvironment() {
    Map<String, String> image = Map.of("QUOIN_DEFAULT_ENDPOINT", "0.0.0.0:7400");
    assertThat(NodeConfig.parse("", "test", image).listeners())
        .singleElement()
        .extracting(listener -> listener.options().endpoint().toString())
        .isEqualTo("0.0.0.0:7400");
    assertThat(
            NodeConfig.parse("quoin.listeners.own.endpoint = \"localhost:1\"", "test", image)
                .listeners())
        .singleElement()
        .extracting(listener -> listener.options().endpoint().toString())
        .isEqualTo("localhost:1");
  }

  @Test
  void configCommandPrintsEachSettingWithItsValueAndWhereItWasSet() throws IOException {
    Path file = config("security.administrator.password = sesame");
    assertThat(kv.run("config", "--config", file, "--changed", "-w", "simple").out().lines())
        .containsExactly(
            "quoin.security.administrator.password\t********\t" + file + ":2",
            "quoin.store.data\t" + directory.resolve("data") + "\t" + file + ":1");
    assertThat(kv.run("config").out()).containsPattern("quoin.store.engine +mmap +default");
  }

  @Test
  void configCommandDoesNotPrintThePasswordWhenItsSettingNameIsMisspelled() throws IOException {
    Answer answer = kv.run("config", "--config", config("security.administrator.pasword = sesame"));
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.out() + answer.err()).contains("did you mean").doesNotContain("sesame");
  }

  private Answer check(String settings) throws IOException {
    return kv.run("server", "--check", "--config", config(settings));
  }

  private Path config(String settings) throws IOException {
    return Files.writeString(
        directory.resolve("node.conf"),
        "quoin { store.data = \"%s\"\n%s }".formatted(directory.resolve("data"), settings));
  }

  @Test
  void commonCommandLineMistakesGetAHint() {
    assertThat(kv.run("set", "a", "1").err()).contains("put");
    assertThat(kv.run("scan", "user:").err()).contains("use --prefix user:");
    Path data = directory.resolve("data");
    assertThat(kv.run("put", "a", "1", "--timeout", "5s", "--ttl", "60", "--data", data).code())
        .isZero();
    assertThat(kv.run("restore", "--from", directory, "--at", "2026", "--data", data).err())
        .contains("is ambiguous");
  }
}
