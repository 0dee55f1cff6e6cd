package dev.quoin.kv.cli.dev;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the credentials of {@code kv dev --secure} and the tokens of {@code kv token}. */
@Tag("integration")
class SecureDevTest {
  private static final CommandLineFixture KV = new CommandLineFixture();

  @TempDir private Path directory;

  private Node node(DevSecurity security) {
    String text =
        "quoin.store.data = \"%s/store\"%n%s%s"
            .formatted(directory, DevNode.listeners(0, security), security.settings(false));
    return TestNodes.start(text);
  }

  private static boolean canWrite(Kv kv) {
    try {
      kv.keyspace("default").put(utf8("k"), utf8("v"));
      return true;
    } catch (KvException e) {
      return false;
    }
  }

  @Test
  void secureDevNodePrintsCredentialsAndAcceptsTheAdminPassword() throws Exception {
    DevSecurity security = DevSecurity.in(directory.resolve("certs"));
    assertThat(DevSecurity.in(directory.resolve("certs")).password())
        .isEqualTo(security.password());
    try (Node node = node(security);
        Kv kv = security.client().endpoints("" + node.endpoints().get("main")).build()) {
      Awaits.until("the administrator to exist", () -> canWrite(kv));
      Awaits.until(
          "the node to accept the password",
          () -> security.acceptsPassword("" + node.endpoints().get("main")));
      ByteArrayOutputStream usage = new ByteArrayOutputStream();
      int main = node.endpoints().get("main").port();
      security.printUsage(
          new PrintStream(usage, true, UTF_8), main, node.endpoints().get("web").port());
      assertThat(usage.toString(UTF_8))
          .contains("ca: " + directory.resolve("certs/ca.pem"), "user: admin", "password: ")
          .contains("token: eyJ", "status --endpoints localhost:" + main);
      Path password = directory.resolve("certs/admin.password");
      Answer listed =
          KV.run(
              "user",
              "list",
              "--endpoints",
              "localhost:" + main,
              "--user",
              "admin",
              "--password-file",
              password,
              "--ca",
              directory.resolve("certs/ca.pem"));
      assertThat(listed.out()).contains("admin");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC", "RSA", "Ed25519"})
  void nodeAcceptsTokensSignedWithEcRsaOrEd25519Keys(String kind) throws Exception {
    DevSecurity security = DevSecurity.in(directory.resolve("certs"));
    KeyPair pair = KeyPairGenerator.getInstance(kind).generateKeyPair();
    if (kind.equals("EC")) {
      assertThat(KV.run("token", "key", "--dir", directory).code()).isZero();
      assertThat(KV.run("token", "key", "--dir", directory).err()).contains("--force");
    } else {
      writePem("token.key", "PRIVATE KEY", pair.getPrivate().getEncoded());
      writePem("token.pem", "PUBLIC KEY", pair.getPublic().getEncoded());
    }
    Files.copy(
        directory.resolve("token.pem"),
        directory.resolve("certs/token.pem"),
        StandardCopyOption.REPLACE_EXISTING);
    Object key = directory.resolve("token.key");
    Answer created =
        KV.run("token", "create", "ann", "--key", key, "--role", "admin", "--expires", "5m");
    assertThat(created.code()).as(created.err()).isZero();
    Path token = Files.writeString(directory.resolve("token"), created.out());
    try (Node node = node(security)) {
      Object[] put = {
        "put",
        "a",
        "1",
        "--endpoints",
        node.endpoints().get("main"),
        "--token-file",
        token,
        "--ca",
        directory.resolve("certs/ca.pem")
      };
      Awaits.until("the accounts to load", () -> KV.run(put).code() == 0);
    }
  }

  private void writePem(String name, String kind, byte[] content) throws Exception {
    String lines = Base64.getMimeEncoder().encodeToString(content);
    Files.writeString(
        directory.resolve(name),
        "-----BEGIN %1$s-----\r\n%2$s\r\n-----END %1$s-----\r\n".formatted(kind, lines));
  }

  @Test
  void tokenCreateRejectsAFileWithoutAPrivateKey() throws Exception {
    Path file = Files.writeString(directory.resolve("key"), "{\"kty\":\"oct\",\"k\":\"AAAA\"}");
    assertThat(KV.run("token", "create", "ann", "--key", file).err())
        .contains("cannot sign a token");
    Files.writeString(file, "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
    assertThat(KV.run("token", "create", "ann", "--key", file).err())
        .contains("cannot read a private key");
    Files.writeString(file, "nothing");
    assertThat(KV.run("token", "create", "ann", "--key", file).code()).isEqualTo(2);
  }
}
