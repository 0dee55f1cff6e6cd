package dev.quoin.kv.boot;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("integration")
final class SecureConnectionTest {
  /** The password "sesame", hashed with one round so that a login takes no noticeable time. */
  private static final String PASSWORD_HASH =
      "pbkdf2-sha512:1:c2FsdA:tVYAbreRLU9eBU4hFs2miVr7XK9ByIi5JcXQMsLqIao";

  @TempDir Path directory;

  private void createAdministrator() {
    String user = "{\"password\":\"%s\",\"roles\":[\"admin\"]}".formatted(PASSWORD_HASH);
    try (Kv kv =
        new StoreOpener(name -> null).embed(directory.resolve("data"), Map.of(), null).kv()) {
      kv.keyspace(Accounts.KEYSPACE).put(utf8("user/admin"), utf8(user));
    }
  }

  /** Creates a self-signed certificate, as a key store and as PEM files. */
  private void createCertificate() throws Exception {
    Path store = directory.resolve("node.p12");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                store.toString()));
    command.addAll(
        List.of(
            "-genkeypair -alias node -keyalg EC -dname CN=localhost -ext san=dns:localhost -storepass secret"
                .split(" ", -1)));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
    writePem("node.pem", "CERTIFICATE", keys.getCertificate("node").getEncoded());
    writePem("node.key", "PRIVATE KEY", keys.getKey("node", "secret".toCharArray()).getEncoded());
  }

  private void writePem(String file, String label, byte[] der) throws IOException {
    Files.writeString(
        directory.resolve(file),
        "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(der)));
  }

  private Kv clientOfDeletedFile(Node node, String password) throws IOException {
    Path file = Files.writeString(directory.resolve("deleted"), password);
    Map<String, Object> settings =
        Map.of(
            "quoin.username",
            "admin",
            "quoin.password-file",
            file,
            "quoin.tls.ca",
            directory.resolve("node.pem"));
    var builder =
        new StoreOpener(settings::get)
            .client("localhost:" + node.endpoints().get("main").port(), StoreOpener::netty);
    Files.delete(file);
    // The only attempt must not time out on a busy machine.
    Duration timeout = Duration.ofMinutes(1);
    return builder
        .retry(RetryOptions.defaults().attempts(1))
        .pool(PoolOptions.defaults().connectTimeout(timeout))
        .timeout(timeout)
        .build();
  }

  @Test
  void clientConnectsOnlyWithValidTlsSettingsAndCredentials() throws Exception {
    createCertificate();
    createAdministrator();
    String settings =
        """
        quoin.store.data = "%1$s/data"
        quoin.security.enabled = true
        quoin.listeners.main {
          endpoint = "localhost:0"
          tls { certificate = "%1$s/node.pem", key = "%1$s/node.key" }
        }
        """
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()))) {
      ApplicationContextRunner runner =
          new ApplicationContextRunner()
              .withConfiguration(
                  AutoConfigurations.of(SslAutoConfiguration.class, QuoinAutoConfiguration.class))
              .withPropertyValues(
                  "quoin.endpoints=localhost:" + node.endpoints().get("main").port(),
                  // Leaves time to retry a connection attempt that times out.
                  "quoin.timeout=1m",
                  "quoin.ssl.bundle=quoin",
                  "spring.ssl.bundle.pem.quoin.truststore.certificate=file:"
                      + directory.resolve("node.pem"),
                  "quoin.username=admin",
                  "quoin.password=sesame");
      runner.run(context ->
          assertThat(context.getBean(Kv.class).keyspace("users").increment(utf8("a"), 1)).isOne());
      Path password = Files.writeString(directory.resolve("password"), "outdated");
      String ca = "quoin.tls.ca=" + directory.resolve("node.pem");
      runner
          .withPropertyValues(
              "quoin.password=",
              "quoin.passwordFile=" + password,
              "quoin.ssl.bundle=",
              ca,
              "quoin.connect-at-startup=false")
          .run(context -> {
            Files.writeString(password, "sesame");
            assertThat(context.getBean(Kv.class).keyspaces()).contains("users");
          });
      try (Kv kv = clientOfDeletedFile(node, "sesame")) {
        assertThat(kv.keyspaces()).contains("users");
      }
      try (Kv kv = clientOfDeletedFile(node, "outdated")) {
        assertThatThrownBy(kv::keyspaces)
            .hasStackTraceContaining("does not exist")
            .isInstanceOfSatisfying(
                KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
      }
      runner
          .withPropertyValues(ca)
          .run(context -> assertThat(context).getFailure().hasMessageContaining("Both"));
      runner
          .withPropertyValues("quoin.password=wrong")
          .run(context ->
              assertThat(
                      new StartupFailureAnalyzer().analyze(context.getStartupFailure()).getAction())
                  .contains("quoin.password"));
      runner
          .withPropertyValues("quoin.ssl.bundle=", "quoin.timeout=1s")
          .run(context ->
              assertThat(
                      new StartupFailureAnalyzer().analyze(context.getStartupFailure()).getAction())
                  .contains("quoin.ssl.bundle"));
    }
  }
}
