package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.server.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code kv certs}, and each transport with the certificates that it creates. */
@Timeout(120)
@Tag("integration")
class TlsCommandsTest {
  @TempDir private static Path certs;
  @TempDir private static Path others;

  @TempDir private Path directory;

  private static final CommandLineFixture KV = new CommandLineFixture();

  @BeforeAll
  static void makeCertificates() {
    KV.succeed("certs", "create", "--dir", certs, "--host", "localhost", "--host", "127.0.0.1");
    KV.succeed("certs", "client", "alice", "--dir", certs);
    KV.succeed("certs", "create", "--dir", others, "--host", "elsewhere.example", "--days", 1);
  }

  private Node node(String transport, String tls) {
    String text =
        """
        quoin.store.data = "%s"
        quoin.listeners.main { transport = %s, endpoint = "localhost:0", tls { %s } }
        """
            .formatted(directory, transport, tls);
    return TestNodes.start(text);
  }

  private static String nodeCertificate(Path ca) {
    return "certificate = \"%1$s/node.pem\", key = \"%1$s/node.key\"".formatted(ca);
  }

  private static String failedGet(Node node, String transport, Object... options) {
    Answer answer =
        KV.run(
            "get",
            "a",
            "--endpoints",
            node.endpoints().get("main"),
            "--transport",
            transport,
            options);
    assertThat(answer.code()).as(answer.err()).isIn(ExitCodes.USAGE, ExitCodes.UNAVAILABLE);
    return answer.err();
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void tlsNodeIsReachableOnlyWithItsCaCertificate(String transport) {
    try (Node node = node(transport, nodeCertificate(certs))) {
      Object at = node.endpoints().get("main");
      Path ca = certs.resolve("ca.pem");
      KV.succeed("put", "a", "1", "--endpoints", at, "--transport", transport, "--ca", ca);
      assertThat(
              KV.succeed("get", "a", "--endpoints", at, "--transport", transport, "--ca", ca).out())
          .isEqualTo("1");
      assertThat(failedGet(node, transport)).contains("this port requires TLS");
      assertThat(failedGet(node, transport, "--ca", others.resolve("ca.pem")))
          .contains("has a certificate that was not issued by the configured CA");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void mutualTlsRejectsMissingOrUntrustedClientCertificates(String transport) {
    Path ca = certs.resolve("ca.pem");
    try (Node node = node(transport, nodeCertificate(certs) + ", client-ca = \"" + ca + "\"")) {
      Object at = node.endpoints().get("main");
      Path cert = certs.resolve("alice.pem");
      Path key = certs.resolve("alice.key");
      Object[] tls = {"--ca", ca, "--cert", cert, "--key", key};
      KV.succeed("put", "a", "1", "--endpoints", at, "--transport", transport, tls);
      assertThat(failedGet(node, transport, "--ca", ca))
          .contains("if it requires a client certificate");
      Path theirs = others.resolve("node.pem");
      assertThat(
              failedGet(
                  node,
                  transport,
                  "--ca",
                  ca,
                  "--cert",
                  theirs,
                  "--key",
                  others.resolve("node.key")))
          .contains("if it requires a client certificate");
    }
  }

  /** While a CA is replaced, a CA file holds two certificates with the same subject. */
  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void certificatesOfOldAndNewCaAreAcceptedWhileBothCasAreTrusted(
      String transport, @TempDir Path newCerts) throws IOException {
    KV.succeed("certs", "create", "--dir", newCerts, "--host", "localhost", "--host", "127.0.0.1");
    KV.succeed("certs", "client", "alice", "--dir", newCerts);
    Path both =
        Files.writeString(
            newCerts.resolve("both.pem"),
            Files.readString(certs.resolve("ca.pem"))
                + Files.readString(newCerts.resolve("ca.pem")));
    for (Path server : List.of(certs, newCerts)) {
      try (Node node =
          node(transport, nodeCertificate(server) + ", client-ca = \"" + both + "\"")) {
        for (Path client : List.of(certs, newCerts)) {
          Object[] tls = {
            "--ca",
            both,
            "--cert",
            client.resolve("alice.pem"),
            "--key",
            client.resolve("alice.key")
          };
          Object at = node.endpoints().get("main");
          KV.succeed("put", "a", "1", "--endpoints", at, "--transport", transport, tls);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void tlsClientRejectsWrongHostNameAndPlaintextServer(String transport) {
    try (Node node = node(transport, nodeCertificate(others))) {
      assertThat(failedGet(node, transport, "--ca", others.resolve("ca.pem")))
          .contains("has a certificate that failed verification")
          .contains("localhost");
    }
    try (Node node = node(transport, "")) {
      assertThat(failedGet(node, transport, "--ca", certs.resolve("ca.pem")))
          .contains("check that the port uses TLS 1.3");
    }
  }

  @Test
  void privateKeysAreOwnerOnlyAndOverwrittenOnlyWithForce() throws IOException {
    for (String secret : List.of("ca.p12", "node.key", "alice.key")) {
      assertThat(
              PosixFilePermissions.toString(Files.getPosixFilePermissions(certs.resolve(secret))))
          .isEqualTo("rw-------");
    }
    byte[] key = Files.readAllBytes(others.resolve("node.key"));
    byte[] ca = Files.readAllBytes(others.resolve("ca.pem"));
    Answer again = KV.run("certs", "create", "--dir", others);
    assertThat(again.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(again.err())
        .contains("node.pem already exists; use --force to overwrite it, or choose another --dir");
    assertThat(others.resolve("node.key")).hasBinaryContent(key);
    assertThat(KV.run("certs", "create", "--dir", others, "--host", "a,b c").err())
        .contains("--host: b c (expected: a host name or an IP address)");
    KV.succeed("certs", "create", "--dir", others, "--host", "elsewhere.example", "--force");
    assertThat(Files.readAllBytes(others.resolve("node.key"))).isNotEqualTo(key);
    assertThat(others.resolve("ca.pem")).hasBinaryContent(ca);
    try (Stream<Path> files = Files.list(others)) {
      assertThat(files).hasSize(4);
    }
  }

  @Test
  void invalidTlsOptionsAreRejected() {
    Path cert = certs.resolve("alice.pem");
    assertThat(KV.run("get", "a", "--cert", cert).err()).contains("--cert requires --ca");
    assertThat(KV.run("get", "a", "--ca", cert, "--data", directory).err())
        .contains("--data and --ca cannot be used together");
    assertThat(KV.run("get", "a", "--ca", directory.resolve("none")).err())
        .contains("no such file");
    assertThatThrownBy(() -> node("netty", "key = \"a\""))
        .hasMessageContaining("quoin.listeners.main.tls.certificate:  (expected: a file");
  }
}
